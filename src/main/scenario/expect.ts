/** What a scenario expects at a step: looked at until it is so, or its time is over. */
import { renamed, wordsOf } from '../../shared/formats/condition'
import { unjudgedWords, type WorkloadView } from '../../shared/api/load'
import { quantile } from '../../shared/util/quantile'
import type { Expectation } from '../../shared/formats/scenario'
import type { RaftAnswer } from '../../shared/services/raft'
import { quoted } from '../../shared/util/text'
import { messageOf } from '../../shared/util/errors'
import { type RingFacts, holds, isRing } from '../faults/conditions'
import { resolve, type NamedRing } from './names'
import { DEFAULT_WITHIN_MS, type ScenarioDriver, type Written } from './driver'

/** What is asked of a run to judge it. */
interface Judged {
  readonly ring: NamedRing
  readonly written: Written
  /** Waits until `done`, at most so long. */
  until(done: () => boolean, limitMs: number): Promise<boolean>
}

/** Pause between two readings of keys, ms. */
const READ_AGAIN_MS = 100

/** What is not as expected after its time, a sentence each; empty when all is so. */
export async function unmetExpectations(
  expect: Expectation,
  engine: Judged,
  stage: ScenarioDriver
): Promise<readonly string[]> {
  if (expect.holds !== undefined) stage.refuseUnknown(expect.holds)
  const withinMs = expect.withinMs ?? DEFAULT_WITHIN_MS
  const untilMs = stage.nowMs() + withinMs
  const leftMs = (): number => Math.max(0, untilMs - stage.nowMs())
  await engine.until(() => stateFlaws(expect, engine, stage).length === 0, withinMs)
  const late = (flaw: string): string => `${flaw} (within ${withinMs} ms)`
  const states = stateFlaws(expect, engine, stage)
  if (states.length > 0) return states.map(late)
  // What has to be asked of nodes is asked again while there is time.
  for (;;) {
    const flaws = await askedFlaws(expect, engine, stage)
    if (flaws.length === 0 || leftMs() === 0) return flaws.map(late)
    await engine.until(() => false, Math.min(READ_AGAIN_MS, leftMs()))
  }
}

/** What can be seen without asking anybody. */
function stateFlaws(expect: Expectation, { ring }: Judged, stage: ScenarioDriver): string[] {
  const facts = stage.facts()
  const flaws: string[] = []
  if (expect.ring !== undefined && !isRing(facts.level, expect.ring))
    flaws.push(`ring ${expect.ring} expected: ${facts.level}`)
  if (expect.live !== undefined && (facts.live !== expect.live || facts.joining > 0))
    flaws.push(`${expect.live} live nodes expected: ${liveWords(facts)}`)
  for (const [name, state] of Object.entries(expect.state ?? {})) {
    const found = facts.stateOf(resolve(name, ring))
    if (found !== state) flaws.push(`${name} expected to be ${state}: ${found ?? 'unknown'}`)
  }
  if (expect.holds !== undefined) {
    const condition = renamed(expect.holds, (name) => resolve(name, ring))
    if (!holds(condition, facts)) flaws.push(`does not hold: ${wordsOf(expect.holds)}`)
  }
  return flaws
}

async function askedFlaws(expect: Expectation, engine: Judged, stage: ScenarioDriver): Promise<string[]> {
  const { ring, written } = engine
  const flaws: string[] = []
  for (const [key, name] of Object.entries(expect.owner ?? {})) {
    const [owner, expected] = [await stage.owner(key).catch(messageOf), resolve(name, ring)]
    if (owner !== expected) flaws.push(`owner of ${key} expected to be ${name}: ${owner}`)
  }
  for (const [key, value] of Object.entries(expect.value ?? {})) {
    const flaw = await readFlaw(stage, key, value)
    if (flaw !== null) flaws.push(flaw.words)
  }
  if (expect.writes !== undefined || expect.writesLost !== undefined)
    flaws.push(...(await writesFlaws(expect, written, stage)))
  if (expect.p99Ms !== undefined) {
    const p99Ms = quantile(
      [...written.tookMs].sort((a, b) => a - b),
      0.99
    )
    if (p99Ms === null) flaws.push(`99 in 100 requests expected within ${expect.p99Ms} ms: there was none`)
    else if (p99Ms > expect.p99Ms)
      flaws.push(`99 in 100 requests expected within ${expect.p99Ms} ms: ${p99Ms.toFixed(1)}`)
  }
  if (expect.load !== undefined) flaws.push(...loadFlaws(expect.load, await stage.endLoad()))
  return flaws
}

async function writesFlaws(
  { writes, writesLost }: Expectation,
  written: Written,
  stage: ScenarioDriver
): Promise<string[]> {
  if (written.values.size === 0) return ['writes expected to be read back: there was none that is to last']
  const found: ReadFlaw[] = []
  for (const [key, value] of written.values) {
    const flaw = await readFlaw(stage, key, value)
    if (flaw !== null) found.push(flaw)
  }
  const flaws = writes === 'kept' ? found.slice(0, 3).map(({ words }) => words) : []
  if (writesLost === undefined) return flaws
  // A write that nobody answers for may be lost or not: neither bound is kept by silence.
  const { atLeast = 0, atMost = Infinity } = writesLost
  const lost = found.filter(({ isAnswered }) => isAnswered).length
  const silent = found.length - lost
  if (lost < atLeast || found.length > atMost || silent === written.values.size)
    flaws.push(
      `writes lost, expected ${atLeast} to ${atMost}: ${lost}${silent === 0 ? '' : `, and no answer for ${silent}`}`
    )
  return flaws
}

/** Throws an Error unless a group answered with these settings, where null stands for none. */
export function checkFound(expected: Readonly<Record<string, string | null>>, { found }: RaftAnswer): void {
  for (const [name, value] of Object.entries(expected)) {
    const got = found.find((one) => one.name === name)?.value ?? null
    if (got !== value) throw new Error(`${name} expected to be ${quoted(value)}: ${quoted(got)}`)
  }
}

function loadFlaws(expect: NonNullable<Expectation['load']>, seen: WorkloadView | null): string[] {
  if (seen === null) return ['no load was there to be judged']
  const flaws: string[] = []
  const { verdict, answered, failed, p99Ms } = seen
  const unjudged = unjudgedWords(seen)
  if (expect.linearizable === true && (unjudged !== null || verdict === null))
    flaws.push(`load expected to be linearizable: not judged, ${unjudged ?? 'it goes on'}`)
  else if (expect.linearizable === true && verdict !== null && verdict.wrongReads > 0)
    flaws.push(`load expected to be linearizable: ${verdict.wrongReads} reads that no order explains`)
  if (expect.failedAtMost !== undefined && (failed > expect.failedAtMost || answered === 0))
    flaws.push(
      `at most ${expect.failedAtMost} failed requests expected: ${failed}${answered === 0 ? ', and nothing was answered' : ''}`
    )
  if (expect.p99Ms !== undefined && (p99Ms ?? Infinity) > expect.p99Ms)
    flaws.push(`99 in 100 requests of the load expected within ${expect.p99Ms} ms: ${p99Ms?.toFixed(1) ?? 'none'}`)
  return flaws
}

interface ReadFlaw {
  readonly words: string
  /** Whether a node answered with something else, and not with a failure or not at all. */
  readonly isAnswered: boolean
}

async function readFlaw(stage: ScenarioDriver, key: string, expected: string | null): Promise<ReadFlaw | null> {
  const words = (found: string): string => `${key} expected to be ${quoted(expected)}: ${found}`
  try {
    const found = await stage.get(key)
    return found === expected ? null : { words: words(quoted(found)), isAnswered: true }
  } catch (cause) {
    return { words: words(messageOf(cause)), isAnswered: false }
  }
}

function liveWords({ live, joining }: RingFacts): string {
  return joining === 0 ? String(live) : `${live}, ${joining} of them joining`
}
