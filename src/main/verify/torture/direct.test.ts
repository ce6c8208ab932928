import { expect, test } from 'vitest'
import type { NodeRef } from '../../../shared/model'
import { ChordError } from '../../chord/errors'
import type { DataReply, RequestOf, ResponseOf, WriteRequest } from '../../chord/messages'
import { SimRandom } from '../../sim/random'
import { DirectWrites, type NodeAccess } from './direct'

const A: NodeRef = { id: 'a'.repeat(40), address: '127.0.0.1:1' }
const B: NodeRef = { id: 'b'.repeat(40), address: '127.0.0.1:2' }
const VERSION = { wallMs: 1, counter: 0, writer: A.id }
const WRITTEN: DataReply = { kind: 'written', version: VERSION, existed: false, copies: 2, members: 3 }

/** Nodes that give these answers one after the other, the last one for ever; `asked` is what came. Time passes in pauses. */
function nodesThat(...answers: (DataReply | ChordError)[]) {
  const asked: { to: string; request: WriteRequest }[] = []
  let nowMs = 1000
  const way: NodeAccess = {
    nodes: () => [A],
    async call<M extends 'write' | 'lookup'>(to: NodeRef, method: M, request: RequestOf<M>): Promise<ResponseOf<M>> {
      if (method === 'lookup') return { owner: B } as ResponseOf<M>
      const answer = answers[Math.min(asked.length, answers.length - 1)]
      asked.push({ to: to.id, request: request as WriteRequest })
      nowMs += 10
      if (answer instanceof ChordError) throw answer
      return answer as ResponseOf<M>
    },
    now: () => nowMs,
    pause: async (ms) => void (nowMs += ms)
  }
  return { way, asked }
}

/** Hears every answer, or none, and never waits long. */
class Fixed extends SimRandom {
  readonly #hears: boolean

  constructor(hears: boolean) {
    super('fixed')
    this.#hears = hears
  }

  override chance(): boolean {
    return !this.#hears
  }
}

test('a write that nobody answered is sent again to another node, as the same operation', async () => {
  const { way, asked } = nodesThat(new ChordError('timeout', 'no answer'), { kind: 'moved', hint: A }, WRITTEN)
  const direct = new DirectWrites(way, new Fixed(true))
  expect(await direct.write('k', '1')).toBe(true)
  expect(asked.map(({ to }) => to)).toEqual([A.id, B.id, A.id])
  expect(new Set(asked.map(({ request }) => request.operation)).size).toBe(1)
  expect(asked.map(({ request }) => request.ageMs > 0)).toEqual([false, true, true])
  expect(direct.retries).toBe(2)
  await direct.write('k', null)
  expect(asked.at(-1)?.request).toMatchObject({ deleted: true, ageMs: 0 })
  expect(asked.at(-1)?.request.operation).not.toBe(asked[0]?.request.operation)
})

test('a write whose answers all get lost was sent many times, and nobody knows what came of it', async () => {
  const { way, asked } = nodesThat(WRITTEN)
  expect(await new DirectWrites(way, new Fixed(false)).write('k', '1')).toBe(false)
  expect(asked.length).toBeGreaterThan(1)
})

test('a write that was refused was not done: the next one is no retry', async () => {
  const { way, asked } = nodesThat(new ChordError('off-ring', 'joining'), WRITTEN)
  const direct = new DirectWrites(way, new Fixed(true))
  expect(await direct.write('k', '1')).toBe(true)
  expect(asked.map(({ request }) => request.ageMs)).toEqual([0, 0])
  expect(direct.retries).toBe(0)
})

test('a write in doubt ends; one that is called wrong is told', async () => {
  const doubtful = new DirectWrites(nodesThat({ kind: 'doubtful' }).way, new Fixed(true))
  expect(await doubtful.write('k', '1')).toBe(false)
  expect(doubtful.errors).toEqual([])
  const wrong = new DirectWrites(nodesThat(new ChordError('invalid', 'key is empty')).way, new Fixed(true))
  expect(await wrong.write('k', '1')).toBe(false)
  expect(wrong.errors).toEqual(['write: key is empty'])
})
