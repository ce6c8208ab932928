/** Test support: sends commands to a Raft group on simulated time. */
import { expect } from 'vitest'
import type { RaftAnswer } from '../../../../../shared/model/services/raft'
import { RaftWorld } from '../../../../verify/simulation/raft/world'
import { ChordError } from '../../../errors'
import type { GroupOrder } from '../../../services/raft/group'

export const QUIET = { latencyMs: 1, loss: 0, duplicates: 0, writeMs: 0 }

/** Sends a command to a node. `is` becomes its result or error message, and is null until then. */
export function submit(
  world: RaftWorld,
  at: number,
  what: GroupOrder,
  timeoutMs = 5_000
): { is: RaftAnswer | string | null } {
  const answer: ReturnType<typeof submit> = { is: null }
  void world.nodes[at]?.service?.order(what, timeoutMs).then(
    (found) => (answer.is = found),
    (cause) => (answer.is = ChordError.from(cause).message)
  )
  return answer
}

/** Like `submit`, but waits for the result. */
export async function order(
  world: RaftWorld,
  at: number,
  what: GroupOrder,
  timeoutMs = 5_000
): Promise<RaftAnswer | string> {
  const answer = submit(world, at, what, timeoutMs)
  await world.clock.run(timeoutMs + 1_000, () => answer.is !== null)
  return answer.is ?? 'no answer'
}

export async function formed(size: number, nodes = size, latencyMs = 1): Promise<RaftWorld> {
  const world = new RaftWorld('group', nodes, { ...QUIET, latencyMs })
  const others = world.nodes.slice(1, size).map((one) => one.ref)
  expect(await order(world, 0, { do: 'form', nodes: others })).toMatchObject({
    note: expect.stringContaining('A majority is')
  })
  return world
}

export const view = (world: RaftWorld, at: number) => world.nodes[at]?.service?.view()
