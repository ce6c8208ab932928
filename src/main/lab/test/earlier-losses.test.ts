/** A ring counts its lost keys also after a restart of the lab, and after a lesson. */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { startRing } from '../../api/start-ring'
import type { Lab } from '../lab'
import { expectAll, idsIn, KEYS, SavedRings } from './data-folder-testing'
import { Listener, ok, settled } from './testing'

const rings = new SavedRings(startRing)
beforeAll(() => rings.make(3))
afterEach(() => rings.close())
afterAll(() => rings.end())

const healthOf = async (lab: Lab) => (await ok(lab, 'lab.state', {})).health
const lostIn = async (lab: Lab) => (await ok(lab, 'losses.list', { limit: 500 })).rows.map(({ key }) => key).sort()

async function takeLesson(lab: Lab): Promise<void> {
  await ok(lab, 'lab.reset', { confirm: true, aside: true })
  expect((await healthOf(lab)).lostKeys).toBe(0)
  await ok(lab, 'lab.reopen', {})
}

async function expectLost(lab: Lab, lost: string[]): Promise<void> {
  expect(await lostIn(lab)).toEqual(lost)
  await expect.poll(() => healthOf(lab)).toMatchObject({ lostKeys: lost.length, lostBy: { crashed: lost.length } })
  await expect.poll(async () => (await healthOf(lab)).sentence).toMatch(new RegExp(`${lost.length} (keys )?lost`))
}

test.each([1, 2])(
  'keys that only crashed nodes hold are lost until a restart finds them (threads: %i)',
  async (threads) => {
    const folder = rings.folder(3)
    const down = idsIn(folder).slice(0, 3)
    const first = rings.lab(folder, 3)
    await rings.open(first)
    await expectAll(first)
    const replicas = () => first.model.live().reduce((sum, { keys, copies = 0 }) => sum + keys + copies, 0)
    await expect.poll(replicas).toBe(3 * KEYS.length)
    await ok(first, 'node.bulk', { act: 'crash', nodes: down, confirm: true })
    const lost = await lostIn(first)
    expect(lost.length).toBeGreaterThan(10)
    await rings.close()

    const lab = rings.lab(folder, 3, { threads })
    await rings.open(lab)
    await expectLost(lab, lost)
    await takeLesson(lab)
    await expectLost(lab, lost)

    const listener = new Listener(lab)
    for (const node of down) await ok(lab, 'node.restart', { node })
    await expect.poll(async () => (await healthOf(lab)).lostKeys).toBe(0)
    const found = listener.batches.flatMap(({ events }) => events).filter((event) => event.type === 'keys-found')
    expect(found.reduce((sum, { keys }) => sum + keys, 0)).toBe(lost.length)
    await expectAll(lab)
  }
)

test.each([1, 2])(
  'a ring in memory counts its losses after a lesson, until they are written again (threads: %i)',
  async (threads) => {
    const lab = rings.lab('', 1, { dataDir: null, threads })
    const { nodes } = await ok(lab, 'lab.start', { count: 4, sampleKeys: KEYS.length, spaced: true })
    await settled(lab, 4)
    await ok(lab, 'node.crash', { node: nodes[0]!, confirm: true })
    const lost = await lostIn(lab)
    for (let i = 0; i < 2; i++) await takeLesson(lab)
    await expectLost(lab, lost)
    const [written = '', deleted = '', ...others] = lost
    await ok(lab, 'key.put', { key: written, value: { encoding: 'utf8', data: 'again' } })
    await ok(lab, 'key.delete', { key: deleted })
    await expectLost(lab, others)
  }
)
