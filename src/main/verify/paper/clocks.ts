/** Tests clock synchronization against its error bounds (Cristian 1989; Lundelius and Lynch 1984). */
import { DRIFT, type TimeProbe, type OffsetSample } from '../../chord/services/time/samples'
import { TIME_STEPS, type TimeSteps } from '../../chord/services/time/time-service'
import { SimRandom } from '../../sim/random'
import type { Check } from './figures'

/** Probes per run, and the range of one-way delays, ms. */
const COMPARISONS = 30
const MIN_DELAY_MS = 0.1
const MAX_DELAY_MS = 300
/** The longest time that a node takes to answer, ms. */
const MAX_PROCESSING_MS = 50

export interface ClockResults {
  /** Runs in which one clock followed another, and those in which its error ever exceeded its stated bound. */
  readonly runs: number
  readonly broken: number
  /** The largest error as a fraction of the stated bound. */
  readonly worstShare: number
  readonly agreed: readonly AgreedRow[]
}

/** For n clocks after one round of agreement: the largest skew between two, and its bound, in units of u. */
interface AgreedRow {
  readonly nodes: number
  readonly apart: number
  readonly promised: number
}

export function clockResults(seed: string, runs: number): ClockResults {
  const shares = Array.from({ length: runs }, (_, i) => worstShare(new SimRandom(`${seed} clock ${i}`)))
  const agreed = [2, 4, 8, 16].map((nodes): AgreedRow => {
    const apart = Array.from({ length: runs }, (_, i) => apartOf(nodes, new SimRandom(`${seed} agree ${nodes} ${i}`)))
    return { nodes, apart: Math.max(...apart), promised: 1 - 1 / nodes }
  })
  return { runs, broken: shares.filter((share) => share > 1).length, worstShare: Math.max(...shares), agreed }
}

/**
 * Lets one clock follow another over random delays. Returns its largest error as a fraction of the bound that it stated
 * at that moment; above 1 the bound was violated.
 */
export function worstShare(random: SimRandom, steps: TimeSteps = TIME_STEPS): number {
  const aheadMs = (random.next() - 0.5) * 10_000
  const drift = (random.next() - 0.5) * 2 * 0.9 * DRIFT
  const truth = (atMs: number): number => aheadMs + atMs * drift
  let samples: readonly OffsetSample[] = []
  let atMs = 0
  let worst = 0
  for (let i = 0; i < COMPARISONS; i++) {
    const exchange = exchangeAt(random, atMs, truth)
    samples = steps.withSample(samples, steps.sampleOf(exchange.probe, exchange.reading, false))
    atMs += exchange.probe.tookMs
    // Check right after the reply, and just before the next probe, which may be much later.
    for (const laterMs of [0, random.magnitude(1000, 60_000)]) {
      atMs += laterMs
      const best = steps.quickest(samples, atMs) as OffsetSample
      worst = Math.max(worst, Math.abs(best.aheadMs - truth(atMs)) / steps.withinAt(best, atMs))
    }
  }
  return worst
}

/** One probe at `atMs` and its reply; `truth` is how far the other clock is ahead. */
function exchangeAt(random: SimRandom, atMs: number, truth: (atMs: number) => number) {
  const delay = (): number => random.magnitude(MIN_DELAY_MS, MAX_DELAY_MS)
  const [there, inside, back] = [delay(), random.next() * MAX_PROCESSING_MS, delay()]
  const theirs = (time: number): number => Math.floor(time + truth(time))
  const gotMs = atMs + there + inside + back
  const probe: TimeProbe = { sentMs: Math.floor(atMs), gotMs: Math.floor(gotMs), atMs, tookMs: gotMs - atMs }
  const sentMs = theirs(atMs + there + inside)
  return { probe, reading: { receivedMs: theirs(atMs + there), sentMs, shownMs: sentMs, follows: '' } }
}

/** The largest skew, in u, after all clocks probe each other once over delays that vary by up to u. */
function apartOf(nodes: number, random: SimRandom): number {
  const u = 1000
  const errors = Array.from({ length: nodes }, () => (random.next() - 0.5) * 1e6)
  // Half of the runs use the worst-case delays.
  const isWorst = random.next() < 0.5
  const delay = (from: number, to: number): number => (isWorst ? (from < to ? u : 0) : random.next() * u)
  const shown = errors.map((mine, i) => {
    const samples = errors.flatMap((theirs, j): OffsetSample[] => {
      if (i === j) return []
      const [there, back] = [delay(i, j), delay(j, i)]
      const receivedMs = there + theirs
      const probe = { sentMs: mine, gotMs: there + back + mine, atMs: 0, tookMs: there + back }
      return [TIME_STEPS.sampleOf(probe, { receivedMs, sentMs: receivedMs, shownMs: 0, follows: '' }, false)]
    })
    return mine + TIME_STEPS.meanOf(samples, 0).aheadMs
  })
  return (Math.max(...shown) - Math.min(...shown)) / u
}

export function clockChecks({ runs, broken, worstShare: share, agreed }: ClockResults): Check[] {
  const summary = `${broken} of ${runs} runs exceed the stated bound; at most ${(share * 100).toFixed(0)} % of it`
  return [
    { name: 'a clock that follows another one', ok: broken === 0, text: summary },
    ...agreed.map(({ nodes, apart, promised }) => ({
      name: `${nodes} clocks that agree`,
      ok: apart <= promised + 1e-9,
      text: `apart by ${apart.toFixed(3)} u at most, bound ${promised.toFixed(3)} u`
    }))
  ]
}

/** The clock section of the page. */
export function clockSection({ runs, broken, worstShare: share, agreed }: ClockResults): string {
  const rows = agreed.map(({ nodes, apart, promised }) => `| ${nodes} | ${promised.toFixed(3)} | ${apart.toFixed(3)} |`)
  return `## Clocks

A node that [follows another clock](clocks.md) reports an error bound (Cristian 1989). In ${runs} runs with drifting clocks and delays of ${MIN_DELAY_MS} to ${MAX_DELAY_MS} ms, the error exceeded the bound ${broken} times, and reached at most ${(share * 100).toFixed(0)} % of it.

After n clocks agree, any two differ by at most u (1 − 1 ∕ n), where u is the uncertainty of the delay (Lundelius and Lynch 1984). Each row has ${runs} runs, half with worst-case delays.

| n | bound, u | ours at most, u |
|---|---|---|
${rows.join('\n')}`
}
