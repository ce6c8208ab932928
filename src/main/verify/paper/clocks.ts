/** Clocks that are compared over a network, beside what is promised of them (Cristian 1989; Lundelius and Lynch 1984). */
import { DRIFT, GRAIN_MS, type TimeProbe, type OffsetSample } from '../../chord/services/time/samples'
import { TIME_STEPS, type TimeSteps } from '../../chord/services/time/time-service'
import { SimRandom } from '../../sim/random'
import type { Check } from './figures'

/** Comparisons in one run, and ways that they may take, ms. */
const COMPARISONS = 30
const LEAST_WAY_MS = 0.1
const MOST_WAY_MS = 300
/** A node may take so long to answer, ms. */
const MOST_INSIDE_MS = 50

export interface ClockResults {
  /** Runs in which one clock followed another one, and those in which it was off by more than it said at any time. */
  readonly runs: number
  readonly broken: number
  /** The largest error as a share of what was said. */
  readonly worstShare: number
  readonly agreed: readonly AgreedRow[]
}

/** n clocks that agreed once: how far two were apart at most, in units of u, and what is promised. */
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
 * One clock follows another one for a while, over ways of any length. Returns its largest error as a share of the error that it
 * said it might have at that moment: above 1 it said too little.
 */
export function worstShare(random: SimRandom, steps: TimeSteps = TIME_STEPS): number {
  const aheadMs = (random.next() - 0.5) * 10_000
  const drift = (random.next() - 0.5) * 2 * 0.9 * DRIFT
  const truth = (atMs: number): number => aheadMs + atMs * drift
  let samples: readonly OffsetSample[] = []
  let atMs = 0
  let worst = 0
  for (let i = 0; i < COMPARISONS; i++) {
    const question = ask(random, atMs, truth)
    samples = steps.withSample(samples, steps.sampleOf(question.asked, question.reading, false))
    atMs += question.asked.tookMs
    // Right after the answer, and before the next one, which may be long in coming.
    for (const laterMs of [0, random.magnitude(1000, 60_000)]) {
      atMs += laterMs
      const best = steps.quickest(samples, atMs) as OffsetSample
      worst = Math.max(worst, Math.abs(best.aheadMs - truth(atMs)) / steps.withinAt(best, atMs))
    }
  }
  return worst
}

/** A question at `atMs` and its answer; `truth` is how far the other clock is ahead. */
function ask(random: SimRandom, atMs: number, truth: (atMs: number) => number) {
  const way = (): number => random.magnitude(LEAST_WAY_MS, MOST_WAY_MS)
  const [there, inside, back] = [way(), random.next() * MOST_INSIDE_MS, way()]
  const theirs = (time: number): number => Math.floor(time + truth(time))
  const gotMs = atMs + there + inside + back
  const asked: TimeProbe = { sentMs: Math.floor(atMs), gotMs: Math.floor(gotMs), atMs, tookMs: gotMs - atMs }
  const sentMs = theirs(atMs + there + inside)
  return { asked, reading: { receivedMs: theirs(atMs + there), sentMs, shownMs: sentMs, follows: '' } }
}

/** Clocks that ask each other once, over ways that take up to u longer than the quickest: how far apart two are then, in u. */
function apartOf(nodes: number, random: SimRandom): number {
  const u = 1000
  const errors = Array.from({ length: nodes }, () => (random.next() - 0.5) * 1e6)
  // The worst that ways can do to two clocks is as likely as any other thing they do.
  const isWorst = random.next() < 0.5
  const way = (from: number, to: number): number => (isWorst ? (from < to ? u : 0) : random.next() * u)
  const shown = errors.map((mine, i) => {
    const samples = errors.flatMap((theirs, j): OffsetSample[] => {
      if (i === j) return []
      const [there, back] = [way(i, j), way(j, i)]
      const receivedMs = there + theirs
      const asked = { sentMs: mine, gotMs: there + back + mine, atMs: 0, tookMs: there + back }
      return [TIME_STEPS.sampleOf(asked, { receivedMs, sentMs: receivedMs, shownMs: 0, follows: '' }, false)]
    })
    return mine + TIME_STEPS.meanOf(samples, 0).aheadMs
  })
  return (Math.max(...shown) - Math.min(...shown)) / u
}

export function clockChecks({ runs, broken, worstShare: share, agreed }: ClockResults): Check[] {
  const said = `${broken} of ${runs} runs off by more than said; at most ${(share * 100).toFixed(0)} % of it`
  return [
    { name: 'a clock that follows another one', ok: broken === 0, text: said },
    ...agreed.map(({ nodes, apart, promised }) => ({
      name: `${nodes} clocks that agree`,
      ok: apart <= promised + 1e-9,
      text: `apart by ${apart.toFixed(3)} u at most, promised ${promised.toFixed(3)} u`
    }))
  ]
}

/** The section of the page. */
export function clockSection({ runs, broken, worstShare: share, agreed }: ClockResults): string {
  const rows = agreed.map(({ nodes, apart, promised }) => `| ${nodes} | ${promised.toFixed(3)} | ${apart.toFixed(3)} |`)
  return `## Clocks (Cristian 1989; Lundelius and Lynch 1984)

A node that [follows another one's clock](clocks.md) says by how much it may be off: half of the way of its quickest question, ${GRAIN_MS} ms for clocks
that tick in whole ms, and ${DRIFT * 1000} ms for each second since. In ${runs} runs, over ways of ${LEAST_WAY_MS} to ${MOST_WAY_MS} ms and between clocks that drift, it was off by more in ${broken},
and by ${(share * 100).toFixed(0)} % of what it said at most.

Where n clocks agree, two of them are apart by u (1 − 1 ∕ n) at most, u being how much longer one way may take than another. ${runs} runs each; in
half of them the ways are as bad as they can be.

| n | promised, u | ours at most, u |
|---|---|---|
${rows.join('\n')}`
}
