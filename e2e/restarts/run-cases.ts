/** Runs the cases of cases.ts on real processes. restarts.test.ts has the selection for CI. */
import { describe, test } from 'vitest'
import { ALL_CASES, pairwiseCases } from './cases'
import { expectReturnOfAll, expectReturnInTurn } from './table'

/** `npm run nightly` sets this variable. */
const CASES = process.env['TORUS_LAB_RESTARTS'] === 'all' ? ALL_CASES : pairwiseCases()

/** Declares the tests of one size of ring. Each size has a file, so that the two run in parallel. */
export function testRestarts(size: number): void {
  describe.skipIf(process.platform === 'win32')(`a ring of ${size} nodes recovers`, () => {
    for (const restart of CASES.filter((one) => one.size === size)) {
      const { signal, folder, procedure, stopsAll, order } = restart
      test(`${signal}, ${folder}: ${procedure} (${order.join(' ')})`, () =>
        stopsAll ? expectReturnOfAll(restart, order) : expectReturnInTurn(restart, order))
    }
  })
}
