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
    fault: 'the time that the other node took to answer counts as return latency',
    steps: {
      ...TIME_STEPS,
      sampleOf: (question, reading, isShown) => {
        const { withinMs } = sampleOf(question, reading, isShown)
        return { ...sampleOf(question, { ...reading, sentMs: reading.receivedMs }, isShown), withinMs }
      }
    }
  },
  'mean-as-quickest': {
    fault: 'the mean of all answers is reported with the error of the quickest',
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
    fault: 'the error bound of a sample does not grow with its age',
    steps: { ...TIME_STEPS, withinAt: ({ withinMs }) => withinMs }
  }
}
