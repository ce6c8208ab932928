/**
 * The cost of the fault table, which every call passes: when it is empty, and when its faults affect only other nodes.
 */
import { performance } from 'node:perf_hooks'
import type { NodeRef } from '../src/shared/model/types'
import type { Transport } from '../src/main/chord/ports'
import { faultyTransport } from '../src/main/faults/faulty-transport'
import { FaultTable } from '../src/main/faults/table'
import { SystemClock } from '../src/main/host/time/system-clock'
import { median, type Report } from './figures'
import { startedRing } from './ring'

const NODES = 5
const CALLS = 1_000_000
/** The number of faults in the busy table, all between nodes that do not exist. */
const OTHERS = 64

/** Put throughput with an empty and a busy table in alternating runs, and the empty table's share of a put. */
export async function faultFigures(report: Report, runs: number, count: number): Promise<void> {
  const bench = await startedRing(NODES)
  let rpcs = 0
  bench.host.onBatch((batch) => (rpcs += batch.rpcs))
  const faults = Array.from({ length: OTHERS }, (_, i) => ({
    fault: `other ${i}`,
    what: { kind: 'drop' as const, from: idOf(2 * i), to: idOf(2 * i + 1), percent: 50 },
    flap: null
  }))
  const perSecond = { quiet: [] as number[], busy: [] as number[] }
  for (let run = 0; run <= runs; run++) {
    for (const table of ['quiet', 'busy'] as const) {
      await bench.host.call('faults', { faults: table === 'busy' ? faults : [], seed: 1, watches: [] })
      const request = { op: 'put' as const, count, inFlight: 16, valueBytes: 100, prefix: 'faults-' }
      const result = await bench.host.call('workload', request)
      // The first run warms up.
      if (run > 0) perSecond[table].push(result.perSecond)
    }
  }
  await bench.close()
  const callsOfPut = rpcs / (2 * count * (runs + 1))
  const [quiet, busy] = [median(perSecond.quiet), median(perSecond.busy)]
  const idleNs = await quietNs()
  const share = (idleNs * callsOfPut * quiet * 100) / 1e9
  report.add({
    name: 'put_per_s/quiet_table',
    value: quiet,
    unit: '/s',
    note: `${callsOfPut.toFixed(1)} calls per put`
  })
  report.add({ name: 'put_per_s/busy_table', value: busy, unit: '/s', note: `${OTHERS} faults between other nodes` })
  report.add({
    name: 'faults_idle_percent',
    value: share,
    unit: '% of a put',
    note: `${idleNs.toFixed(0)} ns per call`
  })
}

/** The time that an empty table adds to a call, in ns. */
async function quietNs(): Promise<number> {
  const clock = new SystemClock()
  const to: NodeRef = { id: idOf(1), address: '127.0.0.1:1' }
  const answer = Promise.resolve({} as never)
  const bare = { call: () => answer, onLateAnswer: () => undefined } as unknown as Transport
  const self: NodeRef = { id: idOf(2), address: '127.0.0.1:2' }
  const wrapped = faultyTransport(bare, { self, faults: new FaultTable(clock), clock, emit: () => undefined })
  const timed = (transport: Transport): number => {
    const startMs = performance.now()
    for (let i = 0; i < CALLS; i++) void transport.call(to, 'ping', {}, 1000)
    return ((performance.now() - startMs) * 1e6) / CALLS
  }
  const differences: number[] = []
  for (let run = 0; run < 6; run++) {
    const [without, within] = [timed(bare), timed(wrapped)]
    // The first run warms up.
    if (run > 0) differences.push(within - without)
    await answer
  }
  return Math.max(0, median(differences))
}

function idOf(i: number): string {
  return i.toString(16).padStart(40, 'f')
}
