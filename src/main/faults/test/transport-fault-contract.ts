/**
 * The contract of a Transport and a Clock under faults, apart from calls: probes, lost connections, traces and time.
 */
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { Tracing } from '../../chord/tracing'
import { FaultBench, LONG_MS, type MakePair, type OpenPair, SHORT_MS } from './fault-bench'

/** The contract suite. */
export function transportFaultContract(name: string, makePair: MakePair<OpenPair>): void {
  describe(`the links of ${name} under faults`, () => {
    let bench: FaultBench<OpenPair>
    beforeEach(async () => {
      bench = await FaultBench.of(makePair)
    })
    afterEach(() => bench.pair.close())

    const probe = (from: 'a' | 'b', timeoutMs: number): Promise<string> => {
      const { pair } = bench
      return pair.run(pair[from].transport.probe(pair[from === 'a' ? 'b' : 'a'].ref, timeoutMs))
    }

    test('probes over a cut link time out', async () => {
      await bench.set({ kind: 'cut', from: bench.A, to: bench.B })
      expect(await probe('a', SHORT_MS)).toBe('silent')
      await bench.set()
      expect(await probe('a', LONG_MS)).toBe('alive')
    })

    test('a late reply still reports its round-trip time', async () => {
      const late: number[] = []
      bench.pair.a.transport.onLateAnswer((_peer, tookMs) => late.push(tookMs))
      await bench.set({ kind: 'delay', from: bench.A, to: bench.B, ms: 2 * SHORT_MS })
      expect(await bench.ping()).toBe('timeout')
      await bench.until(() => late.length === 1)
      expect(late[0]).toBeGreaterThanOrEqual(2 * SHORT_MS - 1)
    })

    test('listeners are notified of a lost connection', async () => {
      expect(await bench.ping(LONG_MS)).toBe('ok')
      const lost: string[] = []
      bench.pair.a.transport.onLinkLost((peer) => lost.push(peer.id))
      await bench.set({ kind: 'reset', from: bench.A, to: bench.B, percent: 100 })
      expect(await bench.ping(LONG_MS)).toBe('unavailable')
      await bench.until(() => lost.length > 0)
      expect(lost).toContain(bench.B)
      expect(await probe('a', LONG_MS)).toBe('alive')
    })

    test('a node whose connections are refused looks dead, but still replies', async () => {
      await bench.set({ kind: 'refuse', from: bench.A, to: bench.B, percent: 100 })
      expect(await probe('a', LONG_MS)).toBe('refused')
      expect(await probe('b', LONG_MS)).toBe('alive')
      expect(await bench.ping(LONG_MS)).toBe('ok')
    })

    test('a hold can be limited to one trace, or one kind of trace', async () => {
      const tracing = new Tracing()
      const [fingers, request] = [tracing.begin('fingers'), tracing.begin('request')]
      const { a, b, faults } = bench.pair
      const ping = (of: typeof fingers): Promise<string> =>
        bench.outcome(a.transport.call(b.ref, 'ping', {}, LONG_MS, tracing.call(of)))
      for (const trace of ['fingers', fingers.trace] as const) {
        await bench.set({ kind: 'hold', from: null, to: null, trace })
        expect(await bench.ping(LONG_MS)).toBe('ok')
        expect(await ping(request)).toBe('ok')
        const held = ping(fingers)
        await bench.held()
        expect(faults.heldMessages.views).toMatchObject([{ trace: { trace: fingers.trace, kind: 'fingers' } }])
        faults.heldMessages.releaseAll()
        expect(await held).toBe('ok')
      }
    })

    test('the timers of a paused node wait', async () => {
      await bench.set({ kind: 'pause', nodes: bench.B })
      let hasFired = false
      bench.pair.b.clock.deadline(1, () => (hasFired = true))
      await bench.later(20)
      expect(hasFired).toBe(false)
      await bench.set()
      await bench.until(() => hasFired)
    })

    test('a clock has an offset and drifts', async () => {
      const { a, b } = bench.pair
      const errorMs = (): number => b.clock.wall() - a.clock.wall()
      expect(Math.abs(errorMs())).toBeLessThan(1000)
      await bench.set({ kind: 'clock', nodes: bench.B, offsetMs: 60_000, driftPpm: 500_000 })
      expect(errorMs()).toBeGreaterThan(59_000)
      const before = errorMs()
      await bench.later(200)
      expect(errorMs() - before).toBeGreaterThan(50)
    })
  })
}
