/**
 * Plays random actions, and exports the ring by a random path at a random moment. The file must restore every
 * acknowledged key or have a warning, and a complete one must have none.
 */
import { expect, test } from 'vitest'
import type { Reply } from '../../../shared/api/contract'
import type { Snapshot } from '../../../shared/formats/snapshot'
import { DEAD_STATES } from '../../../shared/model/types'
import { userSnapshot } from '../../api/user-snapshot'
import { SeededRandom } from '../../faults/seeded-random'
import { VirtualLab } from '../virtual-lab'
import { ok, send, settled, virtualLab } from './testing'

const FIRST_SEED = Number(process.env['FUZZ_SEED'] ?? 1)
const RUNS = process.env['FUZZ_SEED'] === undefined ? 12 : 200
const ROUNDS = 8
const SAMPLE_KEYS = 60

type Keys = Map<string, string>
interface Saved {
  text: string
  warning: string | undefined
}

const savedOf = (snapshot: Snapshot): Saved => ({ text: JSON.stringify(snapshot, null, 2), warning: snapshot.warning })

const PATHS: Record<string, (lab: VirtualLab) => Promise<Saved>> = {
  alone: async (lab) => savedOf(await ok(lab, 'snapshot.export', {})),
  recorded: (lab) => ok(lab, 'record.export', { format: 'snapshot' }) as Promise<Saved>,
  'last seconds': (lab) =>
    ok(lab, 'record.export', { format: 'snapshot', fromMs: Math.max(0, lab.model.atMs() - 5000) }) as Promise<Saved>,
  quitting: async (lab) => savedOf(await userSnapshot(lab))
}

/** The keys of a ring that is restored from a file, without those of loads. */
async function restoredKeys(text: string): Promise<Keys> {
  const lab = new VirtualLab()
  await ok(lab, 'snapshot.restore', { text, confirm: true })
  const { records } = await lab.callHost('records', {})
  await lab.close()
  return new Map(records.flatMap(({ key, value }) => (key.startsWith('load:') ? [] : [[key, value]])))
}

class User {
  readonly lab: VirtualLab
  readonly log: string[] = []
  /** What the user's own ring has acknowledged. */
  keys: Keys = new Map()
  /** The keys of failed writes, which may have either value. */
  readonly inDoubt = new Set<string>()
  readonly files: { text: string; keys: Keys }[] = []
  readonly #random: SeededRandom
  readonly #replicas: number
  /** The writes since the running replacement began. Null deletes. */
  #writes: [string, string | null][] = []

  constructor(seed: number) {
    this.#random = new SeededRandom(String(seed))
    this.#replicas = seed % 2 === 0 ? 1 : 3
    this.lab = virtualLab({ replicas: this.#replicas })
  }

  oneOf<T>(items: readonly T[]): T {
    return items[Math.floor(this.#random.next() * items.length)] as T
  }

  async write(): Promise<void> {
    const key = `user:${String(1 + Math.floor(this.#random.next() * (SAMPLE_KEYS + 20))).padStart(4, '0')}`
    const data = this.oneOf([null, `value ${this.log.length}`, `value ${this.log.length}`])
    const reply = await (data === null
      ? send(this.lab, 'key.delete', { key })
      : send(this.lab, 'key.put', { key, value: { encoding: 'utf8', data } }))
    this.log.push(`${key} = ${data}: ${reply.ok}`)
    if (this.lab.model.parked !== null) return
    if (reply.ok) this.#writes.push([key, data])
    else if (reply.error.code !== 'conflict') this.inDoubt.add(key)
  }

  /** Changes the nodes or the load. Loads run only where a crash loses none of their keys. */
  async act(): Promise<void> {
    const { lab } = this
    const live = lab.model.live().map(({ id }) => id)
    const down = [...lab.model.nodes.values()].filter(({ state }) => DEAD_STATES.includes(state))
    const action = this.oneOf(['add', 'crash', 'leave', 'restart', 'load', 'nothing'])
    this.log.push(action)
    if (live.length === 0) return
    if (action === 'add') await ok(lab, 'node.add', {})
    if (action === 'restart' && down.length > 0) await ok(lab, 'node.restart', { node: this.oneOf(down).id })
    if ((action === 'crash' || action === 'leave') && live.length > 3)
      await ok(lab, `node.${action}`, { node: this.oneOf(live), confirm: true })
    if (action === 'load' && this.#replicas > 1) await this.#load()
    await settled(lab, lab.model.live().length)
    await lab.time.pass(2000)
  }

  async #load(): Promise<void> {
    await send(this.lab, 'load.stop', {})
    await ok(this.lab, 'load.start', { keys: 10, ratePerSecond: 20 })
  }

  /** Begins to replace the ring, or does nothing. Resolves to the keys of a ring that has replaced the user's. */
  async replace(): Promise<Keys | null> {
    const { lab } = this
    const action = this.oneOf(
      lab.model.parked === null ? ['lesson', 'restore', 'nothing'] : ['return', 'return', 'restore']
    )
    this.log.push(action)
    if (action === 'lesson') {
      await ok(lab, 'lab.reset', { confirm: true, aside: true })
      await send(lab, 'lab.start', { count: 3, sampleKeys: 5 })
    }
    if (action === 'return') await send(lab, 'lab.reopen', {})
    if (action !== 'restore') return null
    const { text, keys } = this.oneOf(this.files)
    const reply: Reply = await send(lab, 'snapshot.restore', { text, confirm: true })
    return reply.ok ? new Map(keys) : null
  }

  async cancel(): Promise<void> {
    const running = this.lab.model.tasks.find(({ title, state }) => state === 'running' && title.startsWith('Restore'))
    if (running === undefined) return
    this.log.push('cancel')
    await send(this.lab, 'task.cancel', { task: running.task })
  }

  /** Applies the acknowledged writes to the ring that resulted from the replacement. */
  settle(replacement: Keys | null): void {
    if (replacement !== null) this.keys = replacement
    for (const [key, value] of this.#writes.splice(0))
      if (value === null) this.keys.delete(key)
      else this.keys.set(key, value)
  }
}

test.each(Array.from({ length: RUNS }, (_, i) => FIRST_SEED + i))(
  'an export restores every acknowledged key or warns, and a complete one does not warn, seed %i',
  async (seed) => {
    const user = new User(seed)
    const { lab, log } = user
    try {
      await ok(lab, 'lab.start', { count: 5, sampleKeys: SAMPLE_KEYS })
      const first = savedOf(await ok(lab, 'snapshot.export', {}))
      user.keys = await restoredKeys(first.text)
      expect([user.keys.size, first.warning]).toEqual([SAMPLE_KEYS, undefined])
      user.files.push({ text: first.text, keys: new Map(user.keys) })
      for (let round = 0; round < ROUNDS; round++) {
        await user.write()
        await user.act()
        user.settle(null)
        const replacing = user.replace()
        await lab.time.pass(user.oneOf([1, 2, 4, 6, 8, 10, 14, 20, 500]))
        if (user.oneOf([true, false, false, false])) await user.cancel()
        for (let writes = user.oneOf([0, 0, 1, 3]); writes > 0; writes--) await user.write()
        const path = user.oneOf(Object.keys(PATHS))
        log.push(path)
        const saved = await PATHS[path]!(lab).catch((cause: Error) => cause)
        const isTemporary = lab.model.parked !== null
        user.settle(await replacing)
        if (saved instanceof Error || isTemporary) {
          expect(saved instanceof Error ? saved.message : saved.warning, log.join('\n')).toContain('set aside')
          continue
        }
        const keys = await restoredKeys(saved.text)
        const wrong = [...new Set([...user.keys.keys(), ...keys.keys()])].filter(
          (key) => keys.get(key) !== user.keys.get(key) && !user.inDoubt.has(key)
        )
        // Only a crash with one copy loses keys, and a warning must give their number.
        const expected = wrong.length === 0 ? undefined : expect.stringContaining(`lacks ${wrong.length} key`)
        expect(saved.warning, [...log, `wrong: ${wrong.join(' ')}`].join('\n')).toEqual(expected)
        user.files.push({ text: saved.text, keys })
      }
    } finally {
      await lab.close()
    }
  }
)
