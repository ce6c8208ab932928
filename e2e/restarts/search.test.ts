import { expect, test } from 'vitest'
import { judge } from '../../src/main/invariants/linearizability'
import { explain } from '../../src/main/invariants/linearizability-explain'
import { playSeed } from './search'

/** `npm run nightly` sets these variables. */
const COUNT = Number(process.env['TORUS_LAB_RESTART_SEEDS'] ?? 3)
const FIRST = Number(process.env['FUZZ_SEED'] ?? 1)
const SEEDS = Array.from({ length: COUNT }, (_, i) => FIRST + i)

// Windows cannot suspend a process.
test.skipIf(process.platform === 'win32').each(SEEDS)(
  'no read is wrong while processes stop and start in the order of seed %i',
  async (seed) => {
    for (const [key, history] of await playSeed(seed)) {
      const { violations, undecided } = judge(history)
      const wrong = violations.slice(0, 1).map(({ operation }) => explain(history, operation).text)
      expect({ key, wrong, undecided }).toEqual({ key, wrong: [], undecided: false })
    }
  },
  600_000
)
