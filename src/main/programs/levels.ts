/// <reference types="vite/client" />
/** Levels: scenarios that a program must pass. The built-in ones are bundled from resources/levels. */
import type { LevelResult } from '../../shared/programs/level-result'
import type { Scenario } from '../../shared/formats/scenario'
import type { Snapshot } from '../../shared/formats/snapshot'
import { withSum } from '../recorder/checksum'
import { splitRecord } from '../recorder/recording-lines'
import { readScenario } from '../scenario/read'
import type { Program } from './node-process'
import { ProgramRun, type RunOptions, type RunOutcome } from './run'
import { SITUATIONS, situationsOf } from './situations/situations'

const TEXTS = import.meta.glob<string>('../../../resources/levels/**/*.jsonc', {
  query: '?raw',
  import: 'default',
  eager: true
})

export interface Level {
  /** From 1. */
  readonly level: number
  readonly scenario: Scenario
}

export interface PlayedLevel extends Pick<RunOutcome, 'fault' | 'recording'> {
  readonly result: LevelResult
}

export const numbered = (scenarios: readonly Scenario[]): Level[] =>
  scenarios.map((scenario, i) => ({ level: i + 1, scenario }))

/** Whether the level is not played, and earns no points, once a required level has failed. */
export const needsRequired = ({ scenario }: Level): boolean => scenario.bonus === true && scenario.rules !== undefined

/** The bundled files, which are named `NUMBER-NAME.jsonc`. */
const FILES = Object.entries(TEXTS)
  .map(([path, text]) => {
    const [, folder, number, name = ''] = /(optional\/)?(\d+)-([\w-]+)\.jsonc$/.exec(path) ?? []
    return { level: Number(number), name, isOptional: folder !== undefined, text }
  })
  .sort((a, b) => a.level - b.level)

/** The levels that are played only on request. */
export const OPTIONAL_NAMES = FILES.filter(({ isOptional }) => isOptional).map(({ name }) => name)

/** The levels that are played by default. */
export function shippedLevels(): Level[] {
  return FILES.filter(({ isOptional }) => !isOptional).map(({ level, text }) => ({
    level,
    scenario: readScenario(text)
  }))
}

/** Appends the named optional levels. Each keeps its own number, unless `levels` has taken that. */
export function withOptional(levels: readonly Level[], names: readonly string[]): Level[] {
  const all = [...levels]
  for (const { level, name, isOptional, text } of FILES)
    if (isOptional && names.includes(name))
      all.push({ level: Math.max(level, (all.at(-1)?.level ?? 0) + 1), scenario: readScenario(text) })
  return all
}

let builtIn: Scenario[] | undefined
const builtInScenarios = (): Scenario[] => (builtIn ??= FILES.map(({ text }) => readScenario(text)))

/** Remarks on the levels that look like copies of built-in ones, but check less because they lack `rules`. */
export function copyRemarks(levels: readonly Level[]): string[] {
  return levels.flatMap(({ level, scenario }) => {
    if (scenario.rules !== undefined) return []
    const isSame = (one: Scenario, field: keyof Scenario): boolean =>
      JSON.stringify(one[field]) === JSON.stringify(scenario[field])
    const original = builtInScenarios().find(
      (one) => isSame(one, 'about') || isSame(one, 'steps') || (isSame(one, 'name') && isSame(one, 'nodes'))
    )
    if (original === undefined) return []
    return `Level ${level} looks like a copy of the built-in level "${original.name}", but checks less. To apply that level's situations and rules for answers, add "rules": "${original.rules}" to its file.`
  })
}

/** The result of a level that was not played. */
export function skipped({ level, scenario }: Level, seed = scenario.seed): LevelResult {
  const { name, points = 1, bonus = false } = scenario
  return { level, name, seed, outcome: 'skipped', points, bonus, steps: 0, tookMs: 0, failure: null, notes: [] }
}

/** One run of a level: its scenario, or one of its situations. It is plain data, so that another thread can play it. */
export interface Ring {
  readonly scenario: Scenario
  /** An index of `SITUATIONS`. */
  readonly situation?: number
  readonly record: boolean
  /** Tells the run that checks a seed from the first one. */
  readonly isRepeat?: true
}

/** Plays rings before they are asked for. */
export interface RingPlayer {
  /** Sets the rings that will be asked for, in that order, and abandons any others. */
  plan(rings: readonly Ring[]): void
  play(ring: Ring, signal?: AbortSignal): Promise<RunOutcome>
}

export async function playRing(program: Program, ring: Ring, options: Omit<RunOptions, 'record'>): Promise<RunOutcome> {
  const { scenario, situation = -1, record } = ring
  const once = (): Promise<RunOutcome> =>
    new ProgramRun(program, scenario, SITUATIONS[situation]).play({ ...options, record })
  const outcome = await once()
  // A busy machine must not cost points.
  return outcome.fault?.isUncertain === true ? once() : outcome
}

export interface LevelOptions extends Omit<RunOptions, 'onStart'> {
  /** Its plan must begin with `ringsOf` the level. Default: the rings are played in this thread, one after another. */
  player?: RingPlayer | undefined
  /** Default: the level's own. */
  seed?: number | undefined
  /** Plays this many consecutive seeds, and stops at the first that fails. Default: 1. */
  seeds?: number | undefined
  /** Plays the level again, to check that the seed repeats the run. */
  repeat?: boolean
  /** The other chosen levels that have not failed. An optional level is also played in combination with them. */
  others?: readonly Level[]
}

const seedsOf = ({ scenario }: Level, { seed = scenario.seed, seeds = 1 }: LevelOptions): number[] =>
  Array.from({ length: seeds }, (_, i) => (seed + i) % 2 ** 31)

/** The rings of one seed: the scenario, and then its situations. */
function ringsOfSeed(
  { scenario }: Level,
  seed: number,
  { others = [], record = false }: LevelOptions
): [Ring, ...Ring[]] {
  const { rules } = scenario
  // The situations have fixed ids and timing, so they keep their settings when a copy of their level changes its own.
  const { settings } = builtInScenarios().find((one) => one.rules === rules) ?? scenario
  const otherRules = others.flatMap((one) => one.scenario.rules ?? [])
  const situations = situationsOf(rules, otherRules).map((one) => {
    return { scenario: { ...scenario, seed, settings }, situation: SITUATIONS.indexOf(one), record }
  })
  return [{ scenario: { ...scenario, seed }, record }, ...situations]
}

const repeatOf = (ring: Ring): Ring => ({ ...ring, record: false, isRepeat: true })

/** The rings that `playLevel` plays if none fails, in order. */
export function ringsOf(level: Level, options: LevelOptions): Ring[] {
  return seedsOf(level, options).flatMap((seed, i) => {
    const rings = ringsOfSeed(level, seed, options)
    return i === 0 && options.repeat === true ? [...rings, repeatOf(rings[0])] : rings
  })
}

/** The result is that of the first seed that fails, or else of the first seed. Its time is the sum of all rings'. */
export async function playLevel(program: Program, level: Level, options: LevelOptions = {}): Promise<PlayedLevel> {
  const [seed = 0, ...laterSeeds] = seedsOf(level, options)
  let played = await playSeed(program, level, seed, options)
  let { tookMs, review } = played.result
  for (const later of laterSeeds) {
    if (played.result.failure !== null) break
    const next = await playSeed(program, level, later, { ...options, repeat: false })
    tookMs += next.result.tookMs
    review ??= next.result.review
    if (next.result.failure !== null) played = next
  }
  return { ...played, result: { ...played.result, tookMs, ...(review === undefined ? {} : { review }) } }
}

async function playSeed(program: Program, level: Level, seed: number, options: LevelOptions): Promise<PlayedLevel> {
  const { signal, player } = options
  const play = (ring: Ring): Promise<RunOutcome> => player?.play(ring, signal) ?? playRing(program, ring, { signal })
  const [scenario, ...situations] = ringsOfSeed(level, seed, options)
  const first = await play(scenario)
  let run = first
  for (const situation of situations) {
    if (run.failure !== null) break
    const next = await play(situation)
    // A failure numbers its step within its own ring.
    const steps = next.steps + (next.failure === null ? run.steps : 0)
    run = { ...next, steps, tookMs: run.tookMs + next.tookMs, review: run.review.length > 0 ? run.review : next.review }
  }
  const { failure, fault, steps, tookMs, recording, review } = run
  const notes: string[] = []
  if (
    options.repeat === true &&
    fault === null &&
    failure?.rule !== 'budget' &&
    (await play(repeatOf(scenario))).digest !== first.digest
  )
    notes.push(
      'The same seed gave two different runs. The program depends on the real clock, on unseeded random numbers or on the order of a hash table, so a failure may not repeat.'
    )
  const outcome = failure === null ? 'passed' : 'failed'
  const result: LevelResult = {
    ...skipped(level, seed),
    outcome,
    steps,
    tookMs,
    failure,
    notes,
    ...(review.length > 0 ? { review } : {})
  }
  return { result, fault, recording: recording === null ? null : await withResult(recording, result) }
}

/** Adds the result to the recording's document, so that the window can open the file at its first wrong step. */
async function withResult(recording: string, level: LevelResult): Promise<string> {
  const { document } = splitRecord(recording)
  const { sum: _, ...snapshot } = JSON.parse(document) as Snapshot
  return JSON.stringify(await withSum({ ...snapshot, level })) + recording.slice(document.length)
}

/** The evidence for marking a submission "needs review"; empty if there is none. */
export const reviewOf = (results: readonly LevelResult[]): string[] =>
  results.flatMap(({ level, review = [] }) => review.map((text) => `Level ${level}: ${text}`))

export const passesAll = (results: readonly LevelResult[]): boolean =>
  results.every(({ outcome, bonus }) => outcome === 'passed' || (bonus && results.some((one) => !one.bonus)))
