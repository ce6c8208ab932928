/** The level commands of the lab of `--program`. They keep the latest run of each level. */
import { LabFailure } from '../host/protocol/failure'
import type { Commands } from '../lab/commands/types'
import {
  type Level,
  OPTIONAL_NAMES,
  type PlayedLevel,
  playLevel,
  type RingPlayer,
  ringsOf,
  withOptional
} from './levels'
import type { Program } from './node-process'
import { addRequirements, basicRequirements, type Requirements } from './requirements'
import { type ListSaves, trackSaves } from './sources'

/** Makes a player for one run of a level; undefined if the machine has a single core. */
export type StartPlayer = (program: Program) => (RingPlayer & { close(): Promise<void> }) | undefined

export class LevelCommands {
  readonly #startPlayer: StartPlayer | undefined
  readonly #program: Program
  readonly #saves: ListSaves
  readonly #levels: readonly Level[]
  /** The optional levels that the command line did not name. */
  readonly #optional: readonly Level[]
  readonly #played = new Map<number, PlayedLevel>()
  readonly #closing = new AbortController()
  #player: ReturnType<StartPlayer>
  #queue: Promise<unknown> = Promise.resolve()
  #code: { savedAt: number | undefined; required: Requirements } | undefined

  constructor(program: Program, levels: readonly Level[], startPlayer?: StartPlayer) {
    this.#startPlayer = startPlayer
    this.#program = program
    this.#saves = trackSaves(program)
    this.#levels = levels
    const isNamed = ({ scenario }: Level): boolean =>
      levels.some((one) => one.scenario.name === scenario.name || one.scenario.rules === scenario.rules)
    const others = OPTIONAL_NAMES.filter((name) => !withOptional([], [name]).some(isNamed))
    const taken = new Set(levels.map(({ level }) => level))
    const own = withOptional([], others)
    this.#optional = own.some(({ level }) => taken.has(level)) ? withOptional(levels, others).slice(levels.length) : own
  }

  /** The requirements for the code that is saved now. */
  required(): Requirements {
    const savedAt = this.#saves()[0]?.at
    if (this.#code === undefined || this.#code.savedAt !== savedAt)
      this.#code = { savedAt, required: basicRequirements() }
    return this.#code.required
  }

  /** `onPassed` runs when requirements may have changed. */
  table(onPassed: () => void): Omit<Commands<'level'>, 'level.stderr'> {
    const program = this.#program
    const viewOf = ({ level, scenario: { name, about = '', bonus = false } }: Level) => {
      return { level, name, about, bonus, result: this.#played.get(level)?.result ?? null }
    }
    return {
      'level.list': () => ({
        program: program.command,
        saved: this.#saves()[0] ?? null,
        levels: this.#levels.map(viewOf),
        optional: this.#optional.map(viewOf)
      }),
      'level.run': async ({ level: number, seed }) => {
        const level = this.#find(number)
        const run = this.#queue.then(() => this.#play(level, seed))
        this.#queue = run.catch(() => undefined)
        const { result } = await run
        if (result.outcome === 'passed') onPassed()
        return result
      },
      'level.recording': ({ level }) => {
        const text = this.#played.get(this.#find(level).level)?.recording
        if (text == null) throw new LabFailure('not-found', `level has no failed run: ${level}`)
        return { name: `level-${level}.torus.json`, text }
      }
    }
  }

  /** Stops the run in progress. */
  async close(): Promise<void> {
    this.#closing.abort()
    await this.#player?.close()
  }

  async #play(level: Level, seed: number | undefined): Promise<PlayedLevel> {
    const required = this.required()
    const outcomeOf = (one: Level): string | undefined => this.#played.get(one.level)?.result.outcome
    const others = [
      ...this.#levels.filter((one) => outcomeOf(one) !== 'failed'),
      ...this.#optional.filter((one) => outcomeOf(one) === 'passed')
    ]
    const options = { seed, others, signal: this.#closing.signal, record: true }
    const rings = ringsOf(level, options)
    // With fewer rings, a thread would take longer to start than it saves.
    const player = (this.#player = rings.length > 2 ? this.#startPlayer?.(this.#program) : undefined)
    player?.plan(rings)
    const played = await playLevel(this.#program, level, { ...options, player }).finally(() => player?.close())
    this.#played.set(level.level, played)
    if (played.result.outcome === 'passed') addRequirements(required, level.scenario)
    return played
  }

  #find(number: number): Level {
    const all = [...this.#levels, ...this.#optional]
    const level = all.find((one) => one.level === number)
    if (level === undefined) throw new LabFailure('not-found', `unknown level: ${number} (there are ${all.length})`)
    return level
  }
}
