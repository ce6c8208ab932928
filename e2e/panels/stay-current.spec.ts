/**
 * Every panel stays open through every action. At rest it must agree with the lab, with the same panel in a new window,
 * and with a snapshot.
 */
import type { Page } from '@playwright/test'
import { momentLink, rewindTo } from '../history/shown-ring'
import type { SocketClient } from '../window/client'
import { LabWindow } from '../window/lab-window'
import { expect, test } from '../window/test'
import { type Action, ACTIONS, atRest, KEY, NEXT, NODE, openSnapshot, SEED, type Truth } from './actions'
import { CATCH_UP, expectTruth, LAYOUTS, type Panel } from './panels'

test.use({ seed: SEED })

type ActionName = keyof typeof ACTIONS

/**
 * Actions that share a ring and a window, which take as long to start as an action takes to check. Only the first of a
 * row may need preparation, and only the last may take the key or its node away.
 */
const SHARED: readonly (readonly ActionName[])[] = [
  ['restart', 'import', 'leave'],
  ['resume', 'a change of copies', 'expiry'],
  ['put again', 'crash'],
  ['join', 'delete']
]
const ALONE = (Object.keys(ACTIONS) as ActionName[]).filter((name) => !SHARED.flat().includes(name))
const SEQUENCES = [...SHARED, ...ALONE.map((name) => [name])]

const IN_CI: Record<keyof typeof LAYOUTS, readonly (ActionName | 'rewind')[]> = {
  'the Keys table and a key': ['join', 'crash', 'put again', 'rewind'],
  'the Nodes table and a node’s keys': ['hang'],
  'the statistics and a node': ['a new ring'],
  'the Nodes table and a node’s history': ['a lesson and its return'],
  'a pinned request': ['Start from here']
}

const REPLACEMENTS = ['a new ring', 'a lesson and its return', 'a restore', 'Start from here'] as const

/** These panels read only the log and the nodes, so the other actions would add time but no new case. */
const ONLY: Partial<Record<keyof typeof LAYOUTS, readonly ActionName[]>> = {
  'the Nodes table and a node’s history': ['restart', 'hang', ...REPLACEMENTS],
  'a pinned request': ['join', 'crash', ...REPLACEMENTS]
}

const figuresOf = (win: LabWindow, panels: readonly Panel[]) => Promise.all(panels.map((panel) => panel.figures(win)))
const factsOf = async (win: LabWindow, panels: readonly Panel[]) => [
  await figuresOf(win, panels),
  await Promise.all(panels.map((panel) => panel.details?.(win)))
]

/** Opens the panels whose subjects exist, and returns them. */
async function open(win: LabWindow, panels: readonly Panel[], truth: Truth): Promise<readonly Panel[]> {
  const opened = panels.filter((panel) => panel.exists?.(truth) ?? true)
  for (const panel of opened) await panel.open(win)
  return opened
}

/** Loads a new window in the page, and compares it and then a snapshot with the window that has stayed open. */
async function expectSameAfresh(
  page: Page,
  win: LabWindow,
  lab: SocketClient,
  panels: readonly Panel[],
  truth: Truth
): Promise<void> {
  await page.goto(new URL(win.page.url()).origin)
  const fresh = new LabWindow(page)
  await expect(fresh.nodeList.getByRole('option').first()).toBeAttached()
  const opened = await open(fresh, panels, truth)
  await expect(async () => {
    expect(await factsOf(win, opened)).toEqual(await factsOf(fresh, opened))
  }, 'a new window shows the same facts').toPass(CATCH_UP)

  for (const panel of opened) await panel.close?.(fresh)
  await openSnapshot(fresh, lab)
  await open(fresh, opened, truth)
  await expect(async () => {
    expect(await figuresOf(fresh, opened)).toEqual(await figuresOf(win, opened))
  }, 'a snapshot shows the same figures').toPass(CATCH_UP)
}

for (const [layout, panels] of Object.entries(LAYOUTS)) {
  const tagOf = (...names: string[]) =>
    IN_CI[layout as keyof typeof LAYOUTS].some((one) => names.includes(one)) ? ['@ci'] : []
  const only = ONLY[layout as keyof typeof LAYOUTS]
  const sequences = SEQUENCES.map((names) => names.filter((name) => only?.includes(name) ?? true))

  test.describe(layout, () => {
    for (const names of sequences.filter(({ length }) => length > 0))
      test(`stay current through ${names.join(', then ')}`, { tag: tagOf(...names) }, async ({ win, lab, context }) => {
        test.setTimeout(names.length * test.info().timeout)
        const actions = names.map((name): [string, Action] => [name, ACTIONS[name]])
        await lab.call('key.get', { key: KEY, from: NEXT })
        await actions[0]?.[1].prepare?.(lab)
        const before = await atRest(lab)
        await expectTruth(win, await open(win, panels, before), before)

        const other = await context.newPage()
        try {
          for (const [name, action] of actions)
            await test.step(name, async () => {
              await action.run(lab, win)
              const truth = await atRest(lab)
              if (action.closesPanels) await open(win, panels, truth)
              await expectTruth(win, panels, truth)
              await expectSameAfresh(other, win, lab, panels, truth)
            })
        } finally {
          await other.close()
        }
      })

    test('stay current through a rewind and the return', { tag: tagOf('rewind') }, async ({ win, lab }) => {
      await lab.call('key.get', { key: KEY, from: NEXT })
      const before = await atRest(lab)
      await expectTruth(win, await open(win, panels, before), before)
      const figures = await figuresOf(win, panels)
      const moment = await momentLink(lab)
      await ACTIONS['put again'].run(lab)
      await lab.call('node.crash', { node: NODE })
      const truth = await atRest(lab)
      await expectTruth(win, panels, truth)

      await rewindTo(win, moment)
      await expectTruth(win, panels, before)
      await expect.poll(() => figuresOf(win, panels), CATCH_UP).toEqual(figures)

      await win.page.keyboard.press('l')
      await expectTruth(win, panels, truth)
    })
  })
}
