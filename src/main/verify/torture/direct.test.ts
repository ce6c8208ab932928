import { expect, test } from 'vitest'
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
import type { DataReply, RequestOf, ResponseOf, WriteRequest } from '../../chord/messages'
import { SimRandom } from '../../sim/random'
import { DirectWrites, type NodeAccess } from './direct'

const A: NodeRef = { id: 'a'.repeat(40), address: '127.0.0.1:1' }
const B: NodeRef = { id: 'b'.repeat(40), address: '127.0.0.1:2' }
const VERSION = { wallMs: 1, counter: 0, writer: A.id }
const WRITTEN: DataReply = { kind: 'written', version: VERSION, existed: false, copies: 2, members: 3 }

/** Nodes that give these replies in order, repeating the last; `calls` logs the requests. Only pauses advance time. */
function nodesThat(...answers: (DataReply | ChordError)[]) {
  const calls: { to: string; request: WriteRequest }[] = []
  let nowMs = 1000
  const access: NodeAccess = {
    nodes: () => [A],
    async call<M extends 'write' | 'lookup'>(to: NodeRef, method: M, request: RequestOf<M>): Promise<ResponseOf<M>> {
      if (method === 'lookup') return { owner: B } as ResponseOf<M>
      const answer = answers[Math.min(calls.length, answers.length - 1)]
      calls.push({ to: to.id, request: request as WriteRequest })
      nowMs += 10
      if (answer instanceof ChordError) throw answer
      return answer as ResponseOf<M>
    },
    now: () => nowMs,
    pause: async (ms) => void (nowMs += ms)
  }
  return { access, calls }
}

/** Receives every reply, or none, and never waits long. */
class Fixed extends SimRandom {
  readonly #getsReplies: boolean

  constructor(getsReplies: boolean) {
    super('fixed')
    this.#getsReplies = getsReplies
  }

  override chance(): boolean {
    return !this.#getsReplies
  }
}

test('an unanswered write is resent to another node, as the same operation', async () => {
  const { access, calls } = nodesThat(new ChordError('timeout', 'no answer'), { kind: 'moved', hint: A }, WRITTEN)
  const direct = new DirectWrites(access, new Fixed(true))
  expect(await direct.write('k', '1')).toBe(true)
  expect(calls.map(({ to }) => to)).toEqual([A.id, B.id, A.id])
  expect(new Set(calls.map(({ request }) => request.operation)).size).toBe(1)
  expect(calls.map(({ request }) => request.ageMs > 0)).toEqual([false, true, true])
  expect(direct.retries).toBe(2)
  await direct.write('k', null)
  expect(calls.at(-1)?.request).toMatchObject({ deleted: true, ageMs: 0 })
  expect(calls.at(-1)?.request.operation).not.toBe(calls[0]?.request.operation)
})

test('a write whose answers are all lost is resent many times, and its outcome is unknown', async () => {
  const { access, calls } = nodesThat(WRITTEN)
  expect(await new DirectWrites(access, new Fixed(false)).write('k', '1')).toBe(false)
  expect(calls.length).toBeGreaterThan(1)
})

test('a write that was refused was not applied, so the next attempt is not a retry', async () => {
  const { access, calls } = nodesThat(new ChordError('off-ring', 'joining'), WRITTEN)
  const direct = new DirectWrites(access, new Fixed(true))
  expect(await direct.write('k', '1')).toBe(true)
  expect(calls.map(({ request }) => request.ageMs)).toEqual([0, 0])
  expect(direct.retries).toBe(0)
})

test('a write in doubt ends without an error, and one rejected as invalid is reported', async () => {
  const doubtful = new DirectWrites(nodesThat({ kind: 'doubtful' }).access, new Fixed(true))
  expect(await doubtful.write('k', '1')).toBe(false)
  expect(doubtful.errors).toEqual([])
  const wrong = new DirectWrites(nodesThat(new ChordError('invalid', 'key is empty')).access, new Fixed(true))
  expect(await wrong.write('k', '1')).toBe(false)
  expect(wrong.errors).toEqual(['write: key is empty'])
})
