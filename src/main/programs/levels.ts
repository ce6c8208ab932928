/// <reference types="vite/client" />
/** Levels: scenarios that a program must pass. The built-in ones are bundled from resources/levels. */
import type { LevelResult } from '../../shared/api/levels'
import type { Scenario } from '../../shared/formats/scenario'
import type { Snapshot } from '../../shared/formats/snapshot'
import { withSum } from '../recorder/checksum'
import { splitRecord } from '../recorder/recording-lines'
import { readScenario } from '../scenario/read'
import type { Program } from './node-process'
import { ProgramRun, type RunOptions, type RunOutcome } from './run'

const TEXTS = import.meta.glob<string>('../../../resources/levels/*.jsonc', {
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

export function shippedLevels(): Level[] {
  return numbered(
    Object.keys(TEXTS)
      .sort()
      .map((path) => readScenario(TEXTS[path] as string))
  )
}

/** The result of a level that was not played. */
export function skipped({ level, scenario }: Level, seed = scenario.seed): LevelResult {
  const { name, points = 1, bonus = false } = scenario
  return { level, name, seed, outcome: 'skipped', points, bonus, steps: 0, tookMs: 0, failure: null, notes: [] }
}

export interface LevelOptions extends RunOptions {
  /** Default: the level's own. */
  seed?: number | undefined
  /** Plays the level again, to check that the seed repeats the run. */
  repeat?: boolean
}

export async function playLevel(program: Program, level: Level, options: LevelOptions = {}): Promise<PlayedLevel> {
  const startedMs = performance.now()
  const { seed = level.scenario.seed, signal } = options
  const play = (how: RunOptions): Promise<RunOutcome> => new ProgramRun(program, { ...level.scenario, seed }).play(how)
  let run = await play(options)
  // A busy machine must not cost points.
  if (run.fault?.isUncertain === true) run = await play(options)
  const { failure, fault, steps, recording } = run
  const tookMs = performance.now() - startedMs
  const notes: string[] = []
  if (
    options.repeat === true &&
    fault === null &&
    failure?.rule !== 'budget' &&
    (await play({ signal })).digest !== run.digest
  )
    notes.push(
      'The same seed gave two different runs. The program depends on the real clock, on unseeded random numbers or on the order of a hash table, so a failure may not repeat.'
    )
  const outcome = failure === null ? 'passed' : 'failed'
  const result: LevelResult = { ...skipped(level, seed), outcome, steps, tookMs, failure, notes }
  return { result, fault, recording: recording === null ? null : await withResult(recording, result) }
}

/** Adds the result to the recording's document, so that the window can open the file at its first wrong step. */
async function withResult(recording: string, level: LevelResult): Promise<string> {
  const { document } = splitRecord(recording)
  const { sum: _, ...snapshot } = JSON.parse(document) as Snapshot
  return JSON.stringify(await withSum({ ...snapshot, level })) + recording.slice(document.length)
}

export const passesAll = (results: readonly LevelResult[]): boolean =>
  results.every(({ outcome, bonus }) => outcome === 'passed' || (bonus && results.some((one) => !one.bonus)))
