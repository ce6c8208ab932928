/** Toast notifications. Repeats are merged into a count, and only a few are shown at once. Pure. */
import { count } from '../../../shared/util/words'

export interface Toast {
  toast: number
  tone: 'info' | 'ok' | 'warn' | 'bad'
  text: string
  /** An optional action, such as Undo. */
  action?: { label: string; run: () => void }
  /** How often the message was repeated. Default: 1. */
  times?: number
}

/** Only this many of the newest are shown. */
const MAX_TOASTS = 4

/** Adds a toast. A repeated one replaces its predecessor and increments the count. */
export function withToast(toasts: readonly Toast[], next: Toast): readonly Toast[] {
  const same = toasts.find(({ tone, text }) => tone === next.tone && text === next.text)
  const others = toasts.filter((one) => one !== same)
  const counted = same === undefined ? next : { ...next, times: (same.times ?? 1) + 1 }
  return [...others.slice(1 - MAX_TOASTS), counted]
}

/** "no answer · 3 times". */
export const toastWords = ({ text, times = 1 }: Toast): string =>
  times === 1 ? text : `${text} · ${count(times)} times`
