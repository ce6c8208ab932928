/** The short messages in the corner: the same said again is counted, and few stand there at once. Pure. */
import { count } from '../../shared/util/words'

export interface Toast {
  toast: number
  tone: 'info' | 'ok' | 'warn' | 'bad'
  text: string
  /** One way forward, such as undoing. */
  action?: { label: string; run: () => void }
  /** How often the same was said; once where it is left out. */
  times?: number
}

/** So many at once, the newest. */
const MAX_TOASTS = 4

/** `toasts` with one more. One that says the same as before takes its place and counts. */
export function withToast(toasts: readonly Toast[], next: Toast): readonly Toast[] {
  const same = toasts.find(({ tone, text }) => tone === next.tone && text === next.text)
  const others = toasts.filter((one) => one !== same)
  const counted = same === undefined ? next : { ...next, times: (same.times ?? 1) + 1 }
  return [...others.slice(1 - MAX_TOASTS), counted]
}

/** "no answer · 3 times". */
export const toastWords = ({ text, times = 1 }: Toast): string =>
  times === 1 ? text : `${text} · ${count(times)} times`
