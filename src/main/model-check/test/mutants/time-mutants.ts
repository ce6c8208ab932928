/** Mutants of clock comparison. Each makes a node underestimate its error. */
import { TIME_STEPS, type TimeSteps } from '../../../chord/services/time/time-service'

export interface TimeMutant {
  /** A one-line description of the bug. */
  readonly fault: string
  readonly steps: TimeSteps
}

const { sampleOf, quickest } = TIME_STEPS

export const TIME_MUTANTS: Readonly<Record<string, TimeMutant>> = {
  'inside-forgotten': {
    fault: 'the time that the other node took to answer counts as way back',
    steps: {
      ...TIME_STEPS,
      sampleOf: (question, reading, isShown) => {
        const { withinMs } = sampleOf(question, reading, isShown)
        return { ...sampleOf(question, { ...reading, sentMs: reading.receivedMs }, isShown), withinMs }
      }
    }
  },
  'mean-as-quickest': {
    fault: 'the mean of all answers is told with the error of the quickest',
    steps: {
      ...TIME_STEPS,
      quickest: (samples, nowMs) => {
        const best = quickest(samples, nowMs)
        const aheadMs = samples.reduce((sum, one) => sum + one.aheadMs, 0) / samples.length
        return best === undefined ? undefined : { ...best, aheadMs }
      }
    }
  },
  'never-older': {
    fault: 'what an answer says is believed for ever as on the first day',
    steps: { ...TIME_STEPS, withinAt: ({ withinMs }) => withinMs }
  }
}
