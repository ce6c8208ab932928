/** The panels of the table: how each opens, what it shows, and how that must relate to the lab's state. */
import type { Locator } from '@playwright/test'
import { LIVE_STATES } from '../../src/shared/model/types'
import type { LabWindow } from '../window/lab-window'
import { expect } from '../window/test'
import { KEY, NEXT, NODE, type Truth } from './actions'

export interface Panel {
  /** Whether the panel's subject exists, so that it can be opened. */
  exists?: (truth: Truth) => boolean
  open: (win: LabWindow) => Promise<void>
  /** Needed only if the panel would keep another from opening. */
  close?: (win: LabWindow) => Promise<void>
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

const stepsOf = (win: LabWindow, name: string): Promise<string[]> =>
  region(win, name).locator('.history-step').allTextContents()

/** The key's history, newest first. Tests share a lab, so earlier rings had the key too, but their steps must not show. */
async function historyInThisRing(win: LabWindow): Promise<string[]> {
  const steps = await stepsOf(win, 'Why it is here')
  const first = steps.findIndex((step) => step.endsWith(' written here'))
  expect(steps.slice(first + 1), 'steps before the first write in this ring').toEqual([])
  return steps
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
    await historyInThisRing(win)
    // The path is that of a past get, but its conclusion must not name a former owner alone.
    for (const reason of await region(win, 'Path').locator('.why').allTextContents())
      if (row !== undefined) expect(reason).toContain(short(row.owner))
  }
}

/** Node, state, port, owned keys, copies, share of the ring, calls per second, and whether its pointers are right. */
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
      else expect(shown[i]?.at(-1), `the verdict on a ${now} node`).toBe('–')
  }
}

const keysTab = (win: LabWindow): Locator => win.inspector.getByRole('tab', { name: /^Keys/ })
const heldRows = (win: LabWindow): Promise<string[][]> => cellsOf(win.rows(`Keys of ${short(NODE)}`))

const selectInTable = (win: LabWindow): Promise<void> =>
  win
    .rows('Nodes')
    .filter({ hasText: short(NODE) })
    .click()

const nodeKeys: Panel = {
  open: async (win) => {
    await selectInTable(win)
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
  open: async (win) => {
    await win.select(NEXT)
    await win.inspector.getByRole('tab', { name: 'Node' }).click()
  },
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

/** The node's changes of state, newest first, each as the state that it entered. */
const statesOf = async (win: LabWindow): Promise<string[]> =>
  (await stepsOf(win, 'History')).flatMap((step) => /(?:, now|is) (\w+)$/.exec(step)?.[1] ?? [])

const nodeHistory: Panel = {
  open: async (win) => {
    await selectInTable(win)
    await win.inspector.getByRole('tab', { name: 'History' }).click()
  },
  figures: statesOf,
  check: async (win, { state }) => {
    const states = await statesOf(win)
    expect([states[0], states.at(-1)]).toEqual([state.nodes.find(({ id }) => id === NODE)?.state, 'starting'])
    expect(states.slice(1), 'the end of an earlier ring').not.toContain('left')
  }
}

/** Whether this ring answered the latest get of the key. */
const hasRequest = ({ state, request }: Truth): boolean =>
  request !== undefined && state.nodes.some(({ startedAtMs }) => startedAtMs < request.atMs)

const requestPanel: Panel = {
  exists: hasRequest,
  open: async (win) => {
    await win.showTab('Events')
    await win.page.getByRole('searchbox', { name: 'Filter events by text or node' }).fill(`get ${KEY}:`)
    await win.rows('Events').first().click()
    await expect(region(win, 'Route')).toBeVisible()
    // A pinned inspector is the harder case, because clearing the selection does not close it.
    await win.button('Pin the inspector').click()
  },
  close: (win) => win.button('Close the inspector').click(),
  figures: async (win) => [
    await win.inspector.locator('.sentence').allTextContents(),
    (await factsOf(win)).map((fact) => fact.trim())
  ],
  check: async (win, truth) => {
    const reasons = await region(win, 'Route').locator('.why.soft').allTextContents()
    const owner = truth.rows.find(({ key }) => key === KEY)?.owner ?? ''
    expect(reasons).toEqual(hasRequest(truth) ? [expect.stringContaining(`${short(owner)} owns`)] : [])
  }
}

/** A layout has at most one panel in the drawer and one in the inspector, which open in this order. */
export const LAYOUTS = {
  'the Keys table and a key': [keysTable, keyPanel],
  'the Nodes table and a node’s keys': [nodesTable, nodeKeys],
  'the statistics and a node': [statistics, nodePanel],
  'the Nodes table and a node’s history': [nodesTable, nodeHistory],
  'a pinned request': [requestPanel]
} satisfies Record<string, readonly Panel[]>

/** The ring is at rest, so only the window's throttle and a busy machine delay a panel. */
export const CATCH_UP = { timeout: 20_000, intervals: [200] }

/** Waits until the open panels agree with the lab. */
export async function expectTruth(win: LabWindow, panels: readonly Panel[], truth: Truth): Promise<void> {
  await expect(async () => {
    for (const panel of panels) await panel.check(win, truth)
  }, 'the panels agree with the lab').toPass(CATCH_UP)
}
