/** The lab of `--program`: its nodes run a student's program in real time, and it plays the levels on request. */
import type { CommandName } from '../../shared/api/contract'
import { DEFAULT_SAVED_SETTINGS } from '../../shared/api/settings'
import { MAX_PROGRAM_NODES } from '../../shared/limits'
import { LabFailure } from '../host/failure'
import { memoryPlatform } from '../host/platform/memory'
import type { Commands, CommandTable } from '../lab/commands/types'
import { Lab } from '../lab/lab'
import { labOptionsOn, type MemoryLabOptions } from '../lab/memory-lab'
import { findNode } from '../lab/node-lookup'
import { SettingsStore } from '../lab/settings-store'
import { ProgramHost, unavailable } from './host'
import { type Level, type PlayedLevel, playLevel, shippedLevels } from './levels'
import { type Program, STEP_LIMIT_MS } from './node-process'
import { PROGRAM_SETTINGS } from './protocol'
import { lastSaved } from './sources'

const REFUSED = [
  'node.leave',
  'node.declareGone',
  'node.order',
  'key.delete',
  'fault.ping',
  'lab.routing',
  'scenario.run',
  'snapshot.restore',
  'fork.run',
  'fork.restore',
  'ring.attach'
] as const satisfies readonly CommandName[]

export interface ProgramLabOptions extends Pick<MemoryLabOptions, 'reader'> {
  /** From the command line only. */
  command: string
  folder: string
  bits?: number | undefined
}

export function programLab({ command, folder, bits = PROGRAM_SETTINGS.bits, reader }: ProgramLabOptions): Lab {
  const program: Program = { command, folder, stepMs: null }
  const { stabilizeIntervalMs, rpcTimeoutMs } = PROGRAM_SETTINGS
  const defaults = {
    ...DEFAULT_SAVED_SETTINGS,
    stabilizeIntervalMs,
    rpcTimeoutMs,
    replicas: 1,
    nodes: 6,
    sampleKeys: 0
  }
  const closing = new AbortController()
  let host: ProgramHost | undefined
  const options = labOptionsOn(memoryPlatform(MAX_PROGRAM_NODES), {
    reader,
    // The saved settings are those of the lab's own nodes.
    settingsFile: new SettingsStore(defaults, null, null),
    settings: { ...PROGRAM_SETTINGS, bits, program: true },
    connect: (settings, { timers, random }, atMs) =>
      (host = new ProgramHost({ program, timers, random, atMs, outside: (work) => work }, settings))
  })
  const stderrOf = (name: string): string =>
    host?.ring.nodes.get(findNode(lab.model.nodes, name).id)?.process.stderr ?? ''
  const lab: Lab = new (class extends Lab {
    override close(): Promise<void> {
      closing.abort()
      return super.close()
    }
  })(options, (table) => ({
    ...restrictions(table, defaults),
    ...levelCommands({ ...program, stepMs: STEP_LIMIT_MS }, closing.signal),
    'level.stderr': ({ node }) => ({ text: stderrOf(node) })
  }))
  return lab
}

function restrictions(table: CommandTable, defaults: typeof DEFAULT_SAVED_SETTINGS): Partial<CommandTable> {
  const refuse = (what: string): never => {
    throw unavailable(what)
  }
  return {
    ...Object.fromEntries(REFUSED.map((name) => [name, () => refuse(name)])),
    'lab.reset': (request) =>
      request.aside ? refuse('a temporary ring') : table['lab.reset']({ ...request, replicas: 1 }),
    'node.bulk': (request) => (request.act === 'leave' ? refuse('leave') : table['node.bulk'](request)),
    'load.start': (request) => (request.mix.delete > 0 ? refuse('a load with deletes') : table['load.start'](request)),
    'settings.set': (request) => ((request.replicas ?? 1) > 1 ? refuse('replicas') : table['settings.set'](request)),
    'settings.reset': () => table['settings.set'](defaults)
  }
}

function levelCommands(program: Program, signal: AbortSignal): Omit<Commands<'level'>, 'level.stderr'> {
  const levels = shippedLevels()
  const played = new Map<number, PlayedLevel>()
  let queue: Promise<unknown> = Promise.resolve()
  const find = (number: number): Level => {
    const level = levels[number - 1]
    if (level === undefined) throw new LabFailure('not-found', `unknown level: ${number} (there are ${levels.length})`)
    return level
  }
  return {
    'level.list': () => ({
      program: program.command,
      saved: lastSaved(program),
      levels: levels.map(({ level, scenario: { name, about = '', bonus = false } }) => {
        return { level, name, about, bonus, result: played.get(level)?.result ?? null }
      })
    }),
    'level.run': async ({ level: number, seed }) => {
      const level = find(number)
      const run = queue.then(() => playLevel(program, level, { seed, signal, record: true }))
      queue = run.catch(() => undefined)
      played.set(number, await run)
      return (await run).result
    },
    'level.recording': ({ level }) => {
      const text = played.get(find(level).level)?.recording
      if (text == null) throw new LabFailure('not-found', `level has no failed run: ${level}`)
      return { name: `level-${level}.torus.json`, text }
    }
  }
}
