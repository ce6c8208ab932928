import { withRepeats } from '../../../../shared/util/words'
import type { Step } from './steps'

/**
 * Lists each verdict of an unbroken run of `peer-dead` steps once, at its first moment and with its count. A hung or
 * isolated node gives up on its peers in every round, which would push all other steps out of the list.
 */
export function mergeRepeats(steps: readonly Step[]): Step[] {
  const rows: { step: Step; count: number }[] = []
  const run = new Map<string, { count: number }>()
  for (const step of steps) {
    const { event } = step
    const verdict = event?.type === 'peer-dead' ? `${event.node} ${event.peer} ${event.evidence}` : null
    const first = verdict === null ? undefined : run.get(verdict)
    if (first !== undefined) {
      first.count += 1
      continue
    }
    const row = { step, count: 1 }
    rows.push(row)
    if (verdict === null) run.clear()
    else run.set(verdict, row)
  }
  return rows.map(({ step, count }) => {
    const words = withRepeats(step.words, count)
    return count === 1 ? step : { ...step, text: words, words }
  })
}
