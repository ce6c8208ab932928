/** Every restart of docs/run/ring-identity.md, on real processes. restarts.test.ts has the selection for CI. */
import { describe, test } from 'vitest'
import { FOLDERS, expectReturnOfAll, expectReturnInTurn } from './table'

/**
 * Every order of three nodes. Of five, the first node takes each position: the others have the same command, and their
 * ids differ from run to run.
 */
function ordersOf(nodes: number[]): number[][] {
  const rotations = nodes.map((i) => [...nodes.slice(i), ...nodes.slice(0, i)])
  return nodes.length === 3 ? [...rotations, ...rotations.map((order) => [...order].reverse())] : rotations
}

/** Declares the tests of one size of ring. Each size has a file, so that the two run in parallel. */
export function testEveryRestart(size: number): void {
  const restarts = (['SIGTERM', 'SIGKILL'] as const).flatMap((signal) =>
    FOLDERS.map((folder) => ({ size, signal, folder }))
  )
  describe.skipIf(process.platform === 'win32').each(restarts)('$size nodes, $signal, $folder', (restart) => {
    const nodes = [...Array(size).keys()]
    test('the first node restarts and rejoins with all writes', () => expectReturnInTurn(restart, [0]))
    test('a node other than the first restarts and rejoins with all writes', () => expectReturnInTurn(restart, [1]))
    test('a rolling restart', () => expectReturnInTurn(restart, nodes))
    for (const order of ordersOf(nodes))
      test(`the ring recovers after all nodes stop and restart in the order ${order.join(' ')}`, () =>
        expectReturnOfAll(restart, order))
  })
}
