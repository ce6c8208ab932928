/**
 * Kills a lab, or damages one of its files, at a random point of a start, a reset and a restore. The next run must find
 * one whole ring. `FUZZ_SEED` sets the first seed, and `TORUS_LAB_DISK_FAULTS` the number of seeds for each operation.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import { startRing } from '../../api/start-ring'
import { SeededRandom } from '../../faults/seeded-random'
import type { Lab } from '../../lab/lab'
import { SavedRings } from '../../lab/test/data-folder-testing'
import { ok } from '../../lab/test/testing'
import { buildCli } from './built-cli'

const FIRST_SEED = Number(process.env['FUZZ_SEED'] ?? 1)
const SEEDS = Array.from({ length: Number(process.env['TORUS_LAB_DISK_FAULTS'] ?? 3) }, (_, i) => FIRST_SEED + i)
const OPERATIONS = ['start', 'reset', 'restore'] as const
type Operation = (typeof OPERATIONS)[number]
const FAULTS = ['kill', 'damage', 'damage and kill'] as const

const TOKEN = 'a-token-for-the-disk-fault-test'
const KEYS = Array.from({ length: 100 }, (_, i) => `key-${i}`)
/** The value of every key in each ring; null if it has none. */
const OLD_RING = KEYS.map((key, i) => (i % 10 === 0 ? null : `${i % 10 === 1 ? 'edited' : 'old'} ${key}`))
const NEW_RING = KEYS.map((key, i) => (i % 3 === 0 ? null : `new ${key}`))
const AFTER = { start: OLD_RING, reset: 'no ring', restore: NEW_RING }

const rings = new SavedRings(startRing)
const children: ChildProcess[] = []
const snapshots = new Map<number, string>()
let outDir = ''

const templateOf = (replicas: number) => join(rings.parent, `template-${replicas}`)
/** Retries, because so many writes at once can time out on a busy disk. */
const putAll = (lab: Lab, valueOf: (key: string, i: number) => string | null | undefined) =>
  Promise.all(
    KEYS.map(async (key, i) => {
      const data = valueOf(key, i)
      if (data === null) await vi.waitFor(() => ok(lab, 'key.delete', { key }))
      else if (data !== undefined)
        await vi.waitFor(() => ok(lab, 'key.put', { key, value: { encoding: 'utf8', data } }))
    })
  )

/** Takes two runs, so that the first values are in tables, and the edits and deletions in logs. */
async function makeRings(replicas: number): Promise<void> {
  const first = rings.lab(templateOf(replicas), replicas)
  const { nodes } = await ok(first, 'lab.start', { count: 8, sampleKeys: 0 })
  await putAll(first, (key) => `old ${key}`)
  await first.close()
  const second = rings.lab(templateOf(replicas), replicas)
  await rings.open(second)
  await putAll(second, (_, i) => (i % 10 < 2 ? OLD_RING[i] : undefined))
  await second.close()
  // A snapshot often has the same nodes as the ring that it replaces.
  const other = rings.lab(join(rings.parent, `other-${replicas}`), replicas)
  await ok(other, 'lab.start', { count: 4, ids: nodes.slice(0, 2), sampleKeys: 0 })
  await putAll(other, (_, i) => NEW_RING[i] ?? undefined)
  snapshots.set(replicas, JSON.stringify(await ok(other, 'snapshot.export', {})))
  await rings.close()
}

interface Run {
  readonly folder: string
  /** Whether the operation succeeded, once it has ended. */
  readonly done: Promise<boolean>
  kill(): Promise<void>
}

/** Runs `torus-lab serve` on a copy of the old ring. Resolves as the operation begins. */
async function begin(operation: Operation, replicas: number): Promise<Run> {
  const folder = join(rings.parent, `run-${children.length}`)
  cpSync(templateOf(replicas), folder, { recursive: true })
  const args = [join(outDir, 'cli.cjs'), 'serve', '--no-open', '--data', folder, '--replicas', String(replicas)]
  const env = { ...process.env, TORUS_LAB_TOKEN: TOKEN, XDG_CONFIG_HOME: join(rings.parent, 'settings') }
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'inherit'] })
  children.push(child)
  const closed = once(child, 'close')
  const kill = async () => void (child.kill('SIGKILL'), await closed)
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  const printed = async (pattern: RegExp): Promise<string | undefined> => {
    const { done, value } = await lines.next()
    return done === true ? undefined : (pattern.exec(value)?.[0] ?? printed(pattern))
  }
  const origin = await printed(/http:\/\/[\d.:]+/)
  const started = printed(/are back|did not start/).then((text) => text === 'are back')
  if (operation === 'start') return { folder, done: started, kill }
  expect(await started).toBe(true)
  const [command, request] =
    operation === 'reset' ? ['lab.reset', {}] : ['snapshot.restore', { text: snapshots.get(replicas) }]
  const done = fetch(`${origin}/api/lab/${command}`, {
    method: 'POST',
    headers: { authorization: `Bearer ${TOKEN}` },
    body: JSON.stringify({ ...request, confirm: true })
  }).then(
    (response) => response.ok,
    () => false
  )
  return { folder, done, kill }
}

/** Damages one file that has any content, and says how. The running lab may move the file first. */
function damage(folder: string, random: SeededRandom): string {
  const pick = <T>(items: readonly T[]) => items[Math.floor(random.next() * items.length)] as T
  // The list of nodes is one folder among many, but the whole ring depends on it.
  const place = random.chance(0.5) ? join(folder, 'lab') : folder
  const [how, share] = [pick(['cut', 'deleted', 'overwritten']), random.next()]
  try {
    const paths = readdirSync(place, { recursive: true, encoding: 'utf8' }).map((name) => join(place, name))
    const file = pick(paths.filter((path) => statSync(path).isFile() && statSync(path).size > 0).sort())
    const bytes = readFileSync(file)
    const at = Math.floor(share * bytes.length)
    if (how === 'cut') truncateSync(file, at)
    else if (how === 'deleted') rmSync(file)
    else writeFileSync(file, bytes.fill(0x55, at, Math.min(at + 16, bytes.length)), { flag: 'r+' })
    return `${relative(folder, file)} ${how} at byte ${at}`
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'ENOENT') throw cause
    return damage(folder, random)
  }
}

/** What the next run reads. A read may fail for a while, but its first answer counts. */
async function readBack(folder: string, replicas: number): Promise<{ message: string; found: unknown }> {
  const lab = rings.lab(folder, replicas)
  const message = await rings.open(lab)
  expect(message).not.toMatch(/did not start|is left out/)
  if (lab.model.nodes.size === 0) return { message, found: 'no ring' }
  const read = async (key: string) => (await vi.waitFor(() => ok(lab, 'key.get', { key }))).value?.data ?? null
  return { message, found: await Promise.all(KEYS.map(read)) }
}

beforeAll(async () => {
  outDir = await buildCli()
  for (const replicas of [1, 3]) await makeRings(replicas)
})
afterEach(async () => {
  for (const child of children) child.kill('SIGKILL')
  await rings.close()
})
afterAll(async () => {
  await rings.end()
  rmSync(outDir, { recursive: true, force: true })
})

describe.each(OPERATIONS)('a %s', (operation) => {
  /** How long the operation takes on this machine. It only spreads the faults. */
  let tookMs = 0

  beforeAll(async () => {
    const run = await begin(operation, 3)
    const startMs = performance.now()
    expect(await run.done).toBe(true)
    tookMs = performance.now() - startMs
    await run.kill()
    expect((await readBack(run.folder, 3)).found).toEqual(AFTER[operation])
    await rings.close()
  })

  test.for(SEEDS)('leaves one whole ring after a fault, with seed %i', async (seed, { skip }) => {
    const fault = FAULTS[seed % FAULTS.length]
    skip(fault !== 'kill' && process.platform === 'win32', 'Windows cannot change a file that LevelDB has open')
    const random = new SeededRandom(`${operation} ${seed}`)
    // With one copy, the loss of any folder shows. Damage needs copies to be repaired from.
    const replicas = fault === 'kill' ? 1 : 3
    const run = await begin(operation, replicas)
    await sleep(random.next() * tookMs)
    if (fault !== 'damage') await run.kill()
    const damaged = fault === 'kill' ? 'no file' : damage(run.folder, random)
    const isDone = await run.done
    await run.kill()

    const { message, found } = await readBack(run.folder, replicas)
    const allowed = isDone ? [AFTER[operation]] : [OLD_RING, AFTER[operation]]
    expect(allowed, `${fault}: ${damaged}; ${message}`).toContainEqual(found)
    await rings.close()
    expect((await readBack(run.folder, replicas)).found, `${fault}: ${damaged}; the run after`).toEqual(found)
  })
})
