/** The ring of the panels' table, and the actions that change it. */
import type { KeyRow } from '../../src/shared/api/responses'
import { type LabState, LIVE_STATES, type LookupView } from '../../src/shared/model/types'
import { momentLink, rewindTo } from '../history/shown-ring'
import { chooseFile } from '../window/choose-file'
import type { SocketClient } from '../window/client'
import type { LabWindow } from '../window/lab-window'
import { hashId, idOf, ownerOf, RING_8, type RingSeed, sampleKeys, successorsOf } from '../window/ring'
import { type Call, expect, seedLab } from '../window/test'

/** So few keys that a table renders all of its rows. */
export const SEED: RingSeed = { ids: RING_8.ids, keys: sampleKeys(14), replicas: 3 }
/** The key and the node that the panels show. */
export const KEY = 'user:0001'
export const NODE = ownerOf(SEED.ids, hashId(KEY))
export const NEXT = successorsOf(SEED.ids, NODE)[0] ?? ''

export interface Action {
  /** Runs before the panel opens. */
  prepare?: (lab: SocketClient) => Promise<unknown>
  run: (lab: SocketClient, win: LabWindow) => Promise<unknown>
  /** Whether the action may close the panels, so that the user opens them again. */
  closesPanels?: true
}

const put = (lab: SocketClient, data: string, ttlSeconds?: number) =>
  lab.call('key.put', { key: KEY, value: { encoding: 'utf8', data }, ttlSeconds })
const crash = (lab: SocketClient) => lab.call('node.crash', { node: NODE })
const hang = (lab: SocketClient) => lab.call('node.hang', { node: NODE })
const partition = (lab: SocketClient) => lab.call('fault.preset', { preset: 'split-brain', nodes: [NODE] })

const confirm = (win: LabWindow, verb: string) =>
  win.page.getByRole('alertdialog').getByRole('button', { name: verb, exact: true }).click()

/** Exports the lab's ring, and opens the file in a window. */
export async function openSnapshot(win: LabWindow, lab: SocketClient): Promise<void> {
  const text = JSON.stringify(await lab.call('snapshot.export', {}))
  await chooseFile(win.page, () => win.chooseFromMenu('More', 'Open snapshot…'), {
    name: 'rest.torus.json',
    mimeType: 'application/json',
    buffer: Buffer.from(text)
  })
  await expect(win.banner).toContainText('rest.torus.json')
}

export const ACTIONS = {
  // The new node's id is the key's, so it becomes the owner.
  join: { run: (lab) => lab.call('node.add', { id: hashId(KEY) }) },
  leave: { run: (lab) => lab.call('node.leave', { node: NODE }) },
  crash: { run: crash },
  restart: { prepare: crash, run: (lab) => lab.call('node.restart', { node: NODE }) },
  hang: { run: hang },
  resume: { prepare: hang, run: (lab) => lab.call('node.resume', { node: NODE }) },
  partition: { run: partition },
  heal: { prepare: partition, run: (lab) => lab.call('fault.clear', {}) },
  'put again': { run: (lab) => put(lab, 'a longer value than the first', 86_400) },
  delete: { run: (lab) => lab.call('key.delete', { key: KEY }) },
  expiry: {
    run: async (lab) => {
      await put(lab, 'brief', 1.5)
      await expect.poll(async () => (await lab.call('key.list', { search: KEY })).total).toBe(0)
    }
  },
  import: {
    run: async (lab) => {
      await lab.call('key.import', { format: 'json', text: JSON.stringify({ [KEY]: 'imported' }) })
      await expect.poll(async () => (await lab.call('key.history', { key: KEY })).value?.data).toBe('imported')
    }
  },
  'a change of copies': {
    run: async (lab) => {
      await lab.call('settings.set', { replicas: 2 })
      await expect.poll(async () => (await lab.call('lab.state', {})).settings.replicas).toBe(2)
    }
  },
  'a new ring': {
    // It has as many nodes and keys as the old one, so that no count reveals the change.
    run: (lab) =>
      seedLab(lab, {
        ids: SEED.ids.map((id) => (id === NODE || id === NEXT ? id : idOf(`${id.slice(0, 3)}9`))),
        keys: Object.fromEntries(Object.keys(SEED.keys).map((key) => [key, 'of the new ring'])),
        replicas: 3
      })
  },
  'a lesson and its return': {
    closesPanels: true,
    run: async (_, win) => {
      await win.page.keyboard.press('Shift+L')
      await win.button('Start: Hashing on a circle').click()
      await confirm(win, 'Begin')
      await expect(win.page.getByRole('region', { name: /^Lesson: / })).toContainText('Answer first')
      await win.button('Close the lesson').click()
      await expect(win.messages).toContainText('Your ring is back')
      await win.button('Close the lessons').click()
    }
  },
  'a restore': {
    closesPanels: true,
    run: async (lab, win) => {
      await openSnapshot(win, lab)
      await win.button('Restore as live ring').click()
      await confirm(win, 'Restore')
      await expect(win.banner).toHaveCount(0)
    }
  },
  'Start from here': {
    run: async (lab, win) => {
      const before = await momentLink(lab)
      await put(lab, 'of the ring that stops')
      await rewindTo(win, before)
      await win.button('Start from here…').click()
      await confirm(win, 'Start from here')
      await expect(win.banner).toHaveCount(0)
    }
  }
} satisfies Record<string, Action>

/** What the lab knows, for comparison with a panel. */
export interface Truth {
  state: LabState
  rows: KeyRow[]
  value: string | null
  /** The latest get of the key, which an earlier ring may have answered. */
  request: LookupView | undefined
}

async function latestGet(lab: SocketClient): Promise<LookupView | undefined> {
  const { events } = await lab.call('record.tape', { events: 1000 })
  const lookups = events.flatMap((event) => (event.type === 'lookup' ? event.lookup : []))
  return lookups.findLast(({ op, key }) => op === 'get' && key === KEY)
}

/** Waits until every key has exactly its ideal holders and the pointers have settled. */
export async function atRest(lab: SocketClient): Promise<Truth> {
  let truth: Truth | undefined
  await expect(async () => {
    const [state, { rows }] = [await lab.call('lab.state', {}), await lab.call('key.list', {})]
    const isCut = (id: string): boolean => id === NODE && state.faults.some(({ what }) => what.kind !== 'hang')
    const members = state.nodes.filter(({ id, state: now }) => LIVE_STATES.includes(now) && !isCut(id))
    const ids = members.map(({ id }) => id)
    for (const { id, holders } of rows) {
      const owner = ownerOf(ids, id)
      const ideal = [owner, ...successorsOf(ids, owner)].slice(0, state.settings.replicas)
      expect(holders.filter((holder) => !isCut(holder)).sort()).toEqual(ideal.sort())
    }
    for (const { id, state: now, servedFrom, successors } of members) {
      const others = successorsOf(ids, id)
      expect([now, servedFrom, successors]).toEqual(['running', others.at(-1), others])
    }
    expect(members.reduce((sum, { keys }) => sum + keys, 0)).toBe(rows.length)
    expect(state.keys).toBe(rows.length)
    // The lab names the first live node as the owner, even if that is cut off and another has taken over.
    const served = rows.map((row) => ({ ...row, owner: ownerOf(ids, row.id) }))
    const value = (await lab.call('key.history', { key: KEY })).value?.data ?? null
    truth = { state, rows: served, value, request: await latestGet(lab) }
  }).toPass({ intervals: [200], timeout: 90_000 })
  return truth as Truth
}

/** How many of these commands the window has sent. */
export const countOf = (calls: readonly Call[], ...commands: string[]): number =>
  calls.filter(({ command }) => commands.includes(command)).length

/** Waits until this much lab time has passed. */
export async function passes(lab: SocketClient, ms: number): Promise<void> {
  const { atMs } = await lab.call('lab.alive', {})
  await expect.poll(async () => (await lab.call('lab.alive', {})).atMs).toBeGreaterThan(atMs + ms)
}

/** Checks that the window reads no keys while the ring is idle. */
export async function expectNoReads(lab: SocketClient, calls: readonly Call[]): Promise<void> {
  // The slowest throttle is that of the suggested key.
  await passes(lab, 3000)
  const reads = countOf(calls, 'key.list', 'key.history')
  await passes(lab, 5000)
  expect(countOf(calls, 'key.list', 'key.history')).toBe(reads)
}
