/** Rings with 300 keys in data folders, for tests of persistence. */
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, vi } from 'vitest'
import { createLab, type CreateLabOptions } from '../create-lab'
import type { Lab } from '../lab'
import { FailingHost, ok, PROTO_DIR, send } from './testing'

export const KEYS = Array.from({ length: 300 }, (_, i) => `key-${i}`)

/** What `serve` does with its lab, and what it prints. */
type Start = (lab: Lab, ring: { nodes: number; sampleKeys: number }) => Promise<string>

/** The labs of one test file, and their data folders. */
export class SavedRings {
  readonly #start: Start
  readonly parent = mkdtempSync(join(tmpdir(), 'torus-lab-kept-'))
  readonly #labs: Lab[] = []
  #folderCount = 0

  constructor(start: Start) {
    this.#start = start
  }

  lab(dataDir: string, replicas: number, more: Partial<CreateLabOptions> = {}): Lab {
    const lab = createLab({
      connect: (options) => new FailingHost(options),
      protoDir: PROTO_DIR,
      dataDir,
      replicas,
      ...more
    })
    this.#labs.push(lab)
    return lab
  }

  /** Four nodes that save the keys, a quarter of the circle each, and shut down cleanly. */
  async make(replicas: number): Promise<void> {
    const lab = this.lab(this.#made(replicas), replicas)
    for (const start of ['0', '4', '8', 'c']) await ok(lab, 'node.add', { id: start.repeat(40) })
    const text = KEYS.map((key) => `${key},value of ${key}`).join('\n')
    const { task } = await ok(lab, 'key.import', { format: 'csv', text: `key,value\n${text}\n` })
    await expectDone(lab, task.task)
    await expectAll(lab)
    await this.close()
  }

  /** A folder made by `make`, which the test may modify. */
  folder(replicas: number, place = join(this.parent, `copy-${++this.#folderCount}`)): string {
    cpSync(this.#made(replicas), place, { recursive: true })
    return place
  }

  open(lab: Lab): Promise<string> {
    return this.#start(lab, { nodes: 0, sampleKeys: 0 })
  }

  async close(): Promise<void> {
    await Promise.all(this.#labs.splice(0).map((lab) => lab.close()))
  }

  async end(): Promise<void> {
    await this.close()
    rmSync(this.parent, { recursive: true, force: true })
  }

  #made(replicas: number): string {
    return join(this.parent, `made-${replicas}`)
  }
}

/** The next run finds everything and reports no errors. */
export async function expectSaved(rings: SavedRings, folder: string, replicas: number): Promise<void> {
  await rings.close()
  const next = rings.lab(folder, replicas)
  expect(await rings.open(next)).toBe('4 nodes are back with their saved data.')
  await expectAll(next)
}

export const idsIn = (folder: string): string[] =>
  readdirSync(join(folder, 'nodes'))
    .filter((name) => /^[0-9a-f]{40}$/.test(name))
    .sort()

function expectDone(lab: Lab, task: string): Promise<void> {
  return vi.waitFor(() => expect(lab.model.tasks.find((one) => one.task === task)?.state).toBe('done'))
}

export async function missingIn(lab: Lab): Promise<string[]> {
  const replies = await Promise.all(KEYS.map((key) => send(lab, 'key.get', { key })))
  return KEYS.filter((key, i) => {
    const reply = replies[i]
    return reply?.ok !== true || reply.value.value?.data !== `value of ${key}`
  })
}

export async function expectAll(lab: Lab): Promise<void> {
  await vi.waitFor(async () => expect(await missingIn(lab)).toEqual([]), { interval: 50 })
}
