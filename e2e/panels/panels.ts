/** The panels of the table: how each opens, what it shows, and how that must relate to the lab's state. */
import type { Locator } from '@playwright/test'
import { LIVE_STATES } from '../../src/shared/model/types'
import type { SocketClient } from '../window/client'
import type { LabWindow } from '../window/lab-window'
import { expect } from '../window/test'
import { KEY, NEXT, NODE, type Truth } from './actions'

export interface Panel {
  /** Whether the panel's subject exists, so that it can be opened. */
  exists?: (truth: Truth) => boolean
  open: (win: LabWindow) => Promise<void>
  /** The facts that a snapshot records too. */
  figures: (win: LabWindow) => Promise<unknown>
  /** The facts that only a live ring or a recording has. */
  details?: (win: LabWindow) => Promise<unknown>
  /** Throws unless the panel agrees with the lab. It does not wait. */
  check: (win: LabWindow, truth: Truth) => Promise<void>
}

const short = (id: string): string => id.slice(0, 4)
const labelsIn = (text = ''): string[] => (text.match(/[0-9a-f]{4}/g) ?? []).sort()
const sum = (texts: readonly (string | undefined)[]): number =>
  texts.reduce((all, text = '') => all + (Number.parseFloat(text) || 0), 0)
const cellsOf = (rows: Locator): Promise<string[][]> =>
  rows.evaluateAll((all) => all.map((row) => [...row.children].map((cell) => cell.textContent)))
const region = (win: LabWindow, name: string): Locator => win.inspector.getByRole('region', { name, exact: true })
const card = (win: LabWindow, name: string): Locator => win.panel('Statistics').getByRole('region', { name })
const factsOf = (win: LabWindow): Promise<string[]> => win.inspector.locator('.facts dd').allTextContents()

const keysTable: Panel = {
  open: (win) => win.showTab('Keys'),
  figures: (win) => cellsOf(win.rows('Keys')),
  check: async (win, { rows }) => {
    const shown = (await cellsOf(win.rows('Keys'))).map(([key, , owner, holders, size, expiry = '']) => [
      key,
      owner,
      labelsIn(holders),
      sum([size]),
      /\d/.test(expiry)
    ])
    expect(shown).toEqual(
      rows.map((row) => [row.key, short(row.owner), row.holders.map(short).sort(), row.size, row.expiresAt !== null])
    )
  }
}

/**
 * The key's history, from the newest step back to its first write in this ring. Tests share a lab, so older steps belong
 * to other tests, and a window words those more briefly once it has discarded their events.
 */
async function historyInThisRing(win: LabWindow): Promise<string[]> {
  const steps = await region(win, 'Why it is here').locator('.history-step').allTextContents()
  const first = steps.findIndex((step) => step.endsWith(' written here'))
  return first < 0 ? steps : steps.slice(0, first + 1)
}

const keyPanel: Panel = {
  exists: ({ value }) => value !== null,
  open: async (win) => {
    await win.rows('Keys').filter({ hasText: KEY }).click()
    await expect(win.inspector.getByRole('heading', { name: KEY })).toBeVisible()
  },
  figures: async (win) => [await factsOf(win), await region(win, 'Value').locator('pre').allTextContents()],
  details: async (win) => [
    await win.inspector.locator('.sentence').allTextContents(),
    await region(win, 'Copies').allTextContents(),
    await region(win, 'Why it is here').locator('.soft.padded').allTextContents(),
    await historyInThisRing(win)
  ],
  check: async (win, { rows, value }) => {
    const row = rows.find(({ key }) => key === KEY)
    const [, owner, holders, size] = await factsOf(win)
    expect([labelsIn(owner), labelsIn(holders), sum([size])]).toEqual(
      row === undefined ? [[], [], 0] : [[short(row.owner)], row.holders.map(short).sort(), row.size]
    )
    expect(await region(win, 'Value').locator('pre').allTextContents()).toEqual(value === null ? [] : [value])
    // The path is that of a past get, but its conclusion must not name a former owner alone.
    for (const reason of await region(win, 'Path').locator('.why').allTextContents())
      if (row !== undefined) expect(reason).toContain(short(row.owner))
  }
}

/** Node, state, port, owned keys, copies, share of the ring, and calls per second. */
const nodeRows = (win: LabWindow): Promise<string[][]> => cellsOf(win.rows('Nodes'))

const nodesTable: Panel = {
  open: (win) => win.showTab('Nodes'),
  figures: async (win) => (await nodeRows(win)).map(([node, , , ...rest]) => [node, ...rest.slice(0, 3)]),
  check: async (win, { state, rows }) => {
    const shown = await nodeRows(win)
    expect(shown.map(([node]) => node)).toEqual(state.nodes.map(({ id }) => short(id)))
    expect(sum(shown.map((cells) => cells[3])), 'owned keys').toBe(rows.length)
    expect(Math.abs(sum(shown.map((cells) => cells[5])) - 100), 'rounding of the shares').toBeLessThan(4)
    for (const [i, { id, state: now }] of state.nodes.entries())
      if (LIVE_STATES.includes(now))
        expect(sum(shown[i]?.slice(3, 5) ?? [])).toBe(rows.filter(({ holders }) => holders.includes(id)).length)
  }
}

const keysTab = (win: LabWindow): Locator => win.inspector.getByRole('tab', { name: /^Keys/ })
const heldRows = (win: LabWindow): Promise<string[][]> => cellsOf(win.rows(`Keys of ${short(NODE)}`))

const nodeKeys: Panel = {
  open: async (win) => {
    await win
      .rows('Nodes')
      .filter({ hasText: short(NODE) })
      .click()
    await keysTab(win).click()
  },
  figures: async (win) => [await keysTab(win).textContent(), await heldRows(win)],
  check: async (win, { state, rows }) => {
    const shown = await heldRows(win)
    expect(await keysTab(win).locator('.hint').textContent()).toBe(String(shown.length))
    if (state.nodes.find(({ id }) => id === NODE)?.state !== 'hung')
      expect(shown.map(([key]) => key).sort()).toEqual(
        rows.filter(({ holders }) => holders.includes(NODE)).map(({ key }) => key)
      )
    const owned = (await nodeRows(win)).find(([node]) => node === short(NODE))?.[3]
    expect(shown.filter((cells) => cells[3] !== 'copy')).toHaveLength(sum([owned]))
  }
}

const statistics: Panel = {
  open: async (win) => {
    await win.showTab('Statistics')
    await win.panel('Statistics').getByRole('radio', { name: 'Tables' }).click()
  },
  figures: async (win) => [
    await card(win, 'Keys per node').textContent(),
    await card(win, 'Forward hops').textContent()
  ],
  details: (win) => card(win, 'Copies').allTextContents(),
  check: async (win, { rows }) => {
    const shown = await cellsOf(card(win, 'Keys per node').locator('tbody tr'))
    expect(sum(shown.map(([, keys]) => keys))).toBe(rows.length)
  }
}

const nodePanel: Panel = {
  open: (win) => win.select(NEXT),
  figures: async (win) => [
    (await factsOf(win))[0],
    await win.inspector.getByRole('table', { name: 'Neighbours' }).allTextContents()
  ],
  check: async (win, { state }) => {
    const node = state.nodes.find(({ id }) => id === NEXT)
    const [owns = ''] = await factsOf(win)
    expect(owns).toContain(`(${short(node?.servedFrom ?? '')}, ${short(NEXT)}]`)
    expect(sum([owns.split('·').at(-1)])).toBe(node?.keys)
  }
}

/** Each layout has one panel in the drawer and one in the inspector, which open in this order. */
export const LAYOUTS = {
  'the Keys table and a key': [keysTable, keyPanel],
  'the Nodes table and a node’s keys': [nodesTable, nodeKeys],
  'the statistics and a node': [statistics, nodePanel]
} satisfies Record<string, readonly Panel[]>

/** The ring is at rest, so only the window's throttle and a busy machine delay a panel. */
export const CATCH_UP = { timeout: 20_000, intervals: [200] }

/** Waits until the open panels agree with the lab. */
export async function expectTruth(win: LabWindow, panels: readonly Panel[], truth: Truth): Promise<void> {
  await expect(async () => {
    for (const panel of panels) await panel.check(win, truth)
  }, 'the panels agree with the lab').toPass(CATCH_UP)
}

/** Exports the lab's ring, and opens the file in a window. */
export async function openSnapshot(win: LabWindow, lab: SocketClient): Promise<void> {
  const text = JSON.stringify(await lab.call('snapshot.export', {}))
  const chosen = win.page.waitForEvent('filechooser')
  await win.chooseFromMenu('More', 'Open snapshot…')
  await (await chosen).setFiles({ name: 'rest.torus.json', mimeType: 'application/json', buffer: Buffer.from(text) })
  await expect(win.banner).toContainText('rest.torus.json')
}
