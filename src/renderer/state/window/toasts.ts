/** Toast notifications. Repeats are merged into a count, and only a few are shown at once. Pure. */
import { withRepeats } from '../../../shared/util/words'

/** The button of a toast. */
export interface ToastAction {
  label: string
  run: () => unknown
  /** It reverses what the toast reports, so on a repeated toast it must reverse every repeat. */
  isUndo?: true
}

export interface Toast {
  toast: number
  tone: 'info' | 'ok' | 'warn' | 'bad'
  text: string
  action?: ToastAction
  /** How often the message was repeated. Default: 1. */
  times?: number
}

/** Only this many of the newest are shown. */
const MAX_TOASTS = 4

/** Adds a toast. A repeated one replaces its predecessor and increments the count. */
export function withToast(toasts: readonly Toast[], next: Toast): readonly Toast[] {
  const same = toasts.find(({ tone, text }) => tone === next.tone && text === next.text)
  const others = toasts.filter((one) => one !== same)
  return [...others.slice(1 - MAX_TOASTS), same === undefined ? next : merged(same, next)]
}

function merged({ times = 1, action: earlier }: Toast, next: Toast): Toast {
  const counted = { ...next, times: times + 1 }
  const { action } = next
  if (action?.isUndo !== true || earlier === undefined) return counted
  const undoBoth = async (): Promise<void> => {
    await action.run()
    await earlier.run()
  }
  return { ...counted, action: { ...action, run: undoBoth } }
}

/** "no answer · 3 times". */
export const toastWords = ({ text, times = 1 }: Toast): string => withRepeats(text, times)
