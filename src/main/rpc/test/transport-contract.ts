/** What every Transport must do; each implementation's own test file calls this. */
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import type { NodeRef } from '../../../shared/model/types'
import { recordWith } from '../../chord/test/testing'
import { ChordError, Unsent } from '../../chord/errors'
import type { ChordErrorCode } from '../../chord/errors'
import type { Method, RequestOf, ResponseOf } from '../../chord/messages'
import type { Clock, Handler, Transport } from '../../chord/ports'

/** One of the two nodes of a pair: its handler is the one that was given. */
export interface PairEnd {
  readonly ref: NodeRef
  readonly transport: Transport
  /** Dies at once: server and connections. */
  crash(): void | Promise<void>
}

/** Two nodes that can reach each other, and their clock. */
export interface TransportPair {
  readonly a: PairEnd
  readonly b: PairEnd
  readonly clock: Clock
  /** A reference to a third node that is not running. */
  readonly dead: NodeRef
  /** Runs until `work` has settled. Real time passes by itself; a simulation has to step. */
  run<T>(work: Promise<T>): Promise<T>
  close(): Promise<void>
}

/** Makes a pair of 160-bit nodes; the ids are `'1'.repeat(40)` and `'9'.repeat(40)`. */
export type MakePair = (handlers: { a: Handler; b: Handler }) => Promise<TransportPair>

const LONG_MS = 20_000
const CODES: ChordErrorCode[] = [
  'unavailable',
  'timeout',
  'cancelled',
  'full',
  'invalid',
  'refused',
  'off-ring',
  'internal'
]
const SOME_ID = 'f0'.repeat(20)
const RECORD = recordWith({
  keyId: SOME_ID,
  key: 'clé',
  value: new Uint8Array(10).fill(7),
  version: { wallMs: 1, counter: 0, writer: SOME_ID }
})

/** The handler of an end, to be changed by each test. */
class Scripted implements Handler {
  readonly seen: { method: Method; request: unknown; timeoutMs: number }[] = []
  answer: (method: Method, request: never) => unknown = () => ({})
  handle<M extends Method>(method: M, request: RequestOf<M>, timeoutMs: number): Promise<ResponseOf<M>> {
    this.seen.push({ method, request, timeoutMs })
    return this.answer(method, request as never) as Promise<ResponseOf<M>>
  }
}

/** The contract suite. */
export function transportContract(name: string, makePair: MakePair): void {
  describe(`${name} keeps the contract of Transport`, () => {
    let a: Scripted
    let b: Scripted
    let pair: TransportPair

    beforeEach(async () => {
      a = new Scripted()
      b = new Scripted()
      pair = await makePair({ a, b })
    })
    afterEach(() => pair.close())

    const send = <M extends Method>(method: M, request: RequestOf<M>, timeoutMs = LONG_MS): Promise<ResponseOf<M>> =>
      pair.run(pair.a.transport.call(pair.b.ref, method, request, timeoutMs))

    describe('a call', () => {
      test('delivers the request and returns the reply', async () => {
        b.answer = () => ({ node: pair.b.ref, life: 'b1' })
        expect(await send('ping', {})).toEqual({ node: pair.b.ref, life: 'b1' })
        b.answer = () => ({ kind: 'found', record: RECORD })
        expect(await send('read', { keyId: SOME_ID, key: 'k', consistency: 'quorum' })).toEqual({
          kind: 'found',
          record: RECORD
        })
        expect(b.seen.map(({ method, request }) => ({ method, request }))).toEqual([
          { method: 'ping', request: {} },
          { method: 'read', request: { keyId: SOME_ID, key: 'k', consistency: 'quorum' } }
        ])
      })

      test('may be answered at once or later', async () => {
        b.answer = () => Promise.resolve({ node: pair.b.ref, life: 'b1' })
        expect(await send('ping', {})).toEqual({ node: pair.b.ref, life: 'b1' })
      })

      test('passes on the time that the caller has left', async () => {
        await send('nudge', {}, 5000)
        await send('nudge', {}, Infinity)
        expect(b.seen[0]!.timeoutMs).toBeGreaterThan(0)
        expect(b.seen[0]!.timeoutMs).toBeLessThanOrEqual(5000)
        expect(b.seen[1]!.timeoutMs).toBe(Infinity)
      })

      test.each(CODES)('fails with the code of the handler: %s', async (code) => {
        b.answer = () => {
          throw new ChordError(code, 'reason: 42')
        }
        await expect(send('nudge', {})).rejects.toMatchObject({ name: 'ChordError', code, message: 'reason: 42' })
        b.answer = () => Promise.reject(new ChordError(code, 'reason: 43'))
        await expect(send('nudge', {})).rejects.toMatchObject({ code, message: 'reason: 43' })
      })

      test('fails with the reason code of the handler, whatever its message says', async () => {
        b.answer = () => Promise.reject(new ChordError('invalid', 'reworded', { reasonCode: 'clock-ahead' }))
        await expect(send('nudge', {})).rejects.toMatchObject({ message: 'reworded', reasonCode: 'clock-ahead' })
        b.answer = () => Promise.reject(new ChordError('off-ring', 'ring is restarting'))
        await expect(send('nudge', {})).rejects.toMatchObject({ code: 'off-ring', reasonCode: undefined })
      })

      test('fails with internal for any other error', async () => {
        b.answer = () => {
          throw new TypeError('oops')
        }
        await expect(send('nudge', {})).rejects.toMatchObject({ name: 'ChordError', code: 'internal', message: 'oops' })
      })

      test('fails with timeout when there is no answer in time, and the late answer is dropped', async () => {
        let answer: (value: unknown) => void = () => undefined
        b.answer = () => new Promise((resolve) => (answer = resolve))
        const startedMs = pair.clock.now()
        await expect(send('nudge', {}, 30)).rejects.toMatchObject({ code: 'timeout' })
        // Timers may fire a fraction of a millisecond early.
        expect(pair.clock.now() - startedMs).toBeGreaterThanOrEqual(29)
        answer({})
        b.answer = () => ({ node: pair.b.ref, life: 'b1' })
        expect(await send('ping', {})).toEqual({ node: pair.b.ref, life: 'b1' })
      })

      test('may be overtaken by a later one', async () => {
        let answerFirst: (value: unknown) => void = () => undefined
        b.answer = (method) =>
          method === 'nudge' ? new Promise((resolve) => (answerFirst = resolve)) : { node: pair.b.ref, life: 'b1' }
        const first = pair.a.transport.call(pair.b.ref, 'nudge', {}, LONG_MS)
        expect(await send('ping', {})).toEqual({ node: pair.b.ref, life: 'b1' })
        answerFirst({})
        expect(await pair.run(first)).toEqual({})
      })

      test('gets its own answer among a thousand at once', async () => {
        b.answer = (_method, request: { end: string }) => ({
          views: [],
          hasSilent: false,
          silent: [],
          ceilingMs: Number(`0x${request.end}`)
        })
        const calls = Array.from({ length: 1000 }, (_, i) =>
          pair.a.transport.call(pair.b.ref, 'viewsOf', { start: SOME_ID, end: idOf(i) }, LONG_MS)
        )
        const replies = await pair.run(Promise.all(calls))
        expect(replies.map((reply) => reply.ceilingMs)).toEqual(calls.map((_, i) => i))
      })

      test('goes both ways at once', async () => {
        a.answer = () => ({ node: pair.a.ref, life: 'a1' })
        b.answer = async () => pair.b.transport.call(pair.a.ref, 'ping', {}, LONG_MS)
        expect(await send('ping', {})).toEqual({ node: pair.a.ref, life: 'a1' })
        const calls = [
          pair.a.transport.call(pair.b.ref, 'ping', {}, LONG_MS),
          pair.b.transport.call(pair.a.ref, 'ping', {}, LONG_MS)
        ]
        expect(await pair.run(Promise.all(calls))).toEqual(Array(2).fill({ node: pair.a.ref, life: 'a1' }))
      })

      test('fails with unavailable if nothing listens or there is no address', async () => {
        const { transport } = pair.a
        const toDead = pair.run(transport.call(pair.dead, 'ping', {}, LONG_MS))
        // The request was never sent, so the caller knows that it had no effect.
        const failure = await toDead.catch((cause: unknown) => cause)
        expect(failure).toBeInstanceOf(Unsent)
        expect(failure).toMatchObject({ code: 'unavailable' })
        const padding = { id: pair.dead.id, address: '' }
        await expect(pair.run(transport.call(padding, 'ping', {}, LONG_MS))).rejects.toMatchObject({
          code: 'unavailable'
        })
        expect(transport.isLinked(pair.dead.id)).toBe(false)
      })
    })

    describe('a crash', () => {
      test('fails the calls in flight and reports the lost link', async () => {
        let pending: () => void = () => undefined
        const reached = new Promise<void>((resolve) => (pending = resolve))
        b.answer = (method) => {
          if (method === 'notify') return {}
          pending()
          return new Promise(() => undefined)
        }
        const lost = new Promise<NodeRef>((resolve) => pair.a.transport.onLinkLost(resolve))
        await send('notify', { node: pair.a.ref, life: 'a1', copies: 1 })
        const failure = pair.a.transport.call(pair.b.ref, 'nudge', {}, LONG_MS).catch((cause: unknown) => cause)
        await pair.run(reached)
        expect(pair.a.transport.isLinked(pair.b.ref.id)).toBe(true)
        await pair.b.crash()
        expect(await pair.run(failure)).toMatchObject({ name: 'ChordError', code: 'unavailable' })
        expect(await pair.run(lost)).toEqual(pair.b.ref)
        expect(pair.a.transport.isLinked(pair.b.ref.id)).toBe(false)
      })

      test('is seen by the end that was called, too', async () => {
        const lost = new Promise<NodeRef>((resolve) => pair.b.transport.onLinkLost(resolve))
        await send('nudge', {})
        await pair.a.crash()
        expect(await pair.run(lost)).toEqual(pair.a.ref)
      })

      test('makes later calls and probes fail', async () => {
        expect(await pair.run(pair.a.transport.probe(pair.b.ref, LONG_MS))).toBe('alive')
        await send('nudge', {})
        await pair.b.crash()
        await expect(send('nudge', {})).rejects.toMatchObject({ code: 'unavailable' })
        expect(await pair.run(pair.a.transport.probe(pair.b.ref, LONG_MS))).toBe('refused')
        expect(await pair.run(pair.a.transport.probe(pair.dead, LONG_MS))).toBe('refused')
      })
    })

    describe('close', () => {
      test('cancels the calls in flight and all later ones', async () => {
        let pending: () => void = () => undefined
        const reached = new Promise<void>((resolve) => (pending = resolve))
        b.answer = () => {
          pending()
          return new Promise(() => undefined)
        }
        const failure = pair.a.transport.call(pair.b.ref, 'nudge', {}, LONG_MS).catch((cause: unknown) => cause)
        await pair.run(reached)
        await pair.run(pair.a.transport.close())
        expect(await pair.run(failure)).toMatchObject({ name: 'ChordError', code: 'cancelled' })
        await expect(send('nudge', {})).rejects.toMatchObject({ code: 'cancelled' })
        expect(pair.a.transport.isLinked(pair.b.ref.id)).toBe(false)
      })

      test('is reported as a lost link to the peer, but not to the end that closes', async () => {
        const mine: NodeRef[] = []
        pair.a.transport.onLinkLost((peer) => mine.push(peer))
        const theirs = new Promise<NodeRef>((resolve) => pair.b.transport.onLinkLost(resolve))
        await send('nudge', {})
        await pair.run(pair.a.transport.close())
        expect(await pair.run(theirs)).toEqual(pair.a.ref)
        expect(mine).toEqual([])
      })
    })
  })
}

function idOf(index: number): string {
  return index.toString(16).padStart(40, '0')
}
