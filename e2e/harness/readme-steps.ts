/** The README's four steps, in a desktop app with 16 nodes and the default slow motion. */
import type { Page } from '@playwright/test'
import type { CommandName, Request, Responses } from '../../src/shared/api/contract'
import type { LabWindow } from '../window/lab-window'
import { type Contents, readContents } from '../window/put-form'
import { hashId, ownerOf } from '../window/ring'
import { expect, labState } from './electron'

async function call<C extends CommandName>(page: Page, command: C, request: Request<C>): Promise<Responses[C]> {
  const reply = await page.evaluate(([name, body]) => window.torusLab?.call(name, body), [command, request] as [
    CommandName,
    Request<CommandName>
  ])
  if (!reply?.ok) throw new Error(`${command}: ${reply?.error.message ?? 'no connection'}`)
  return reply.value as Responses[C]
}

/** The nodes and keys of the ring. */
export const contentsOf = (page: Page): Promise<Contents> =>
  readContents({ call: (command, request) => call(page, command, request) })

/** How a user performs each step. */
export interface Steps {
  put(key: string, value: string): Promise<void>
  addNode(): Promise<void>
  crash(id: string): Promise<void>
  get(): Promise<void>
}

/** Plays the four steps, and checks that they changed one key, added one node and crashed the key's owner. */
export async function play(win: LabWindow, steps: Steps, key: string, value: string): Promise<void> {
  const { page } = win
  const skip = async (): Promise<void> => {
    await expect(win.slowMotion).toBeAttached()
    await page.keyboard.press('Escape')
    await expect(win.slowMotion).toHaveCount(0)
  }
  const before = await contentsOf(page)

  await steps.put(key, value)
  await expect(win.outcome).toContainText('stored at')

  await steps.addNode()
  await skip()
  await win.expectIdeal(17)
  const running = (await labState(page)).nodes.filter(({ state }) => state === 'running').map(({ id }) => id)
  const [added = ''] = running.filter((id) => !(id in before.nodes))
  const owner = ownerOf(running, hashId(key))
  await expect(win.ring).toContainText(new RegExp(`${key}.*${owner.slice(0, 4)}`))

  await steps.crash(owner)
  await skip()
  await win.expectState(owner, 'crashed')
  await win.expectIdeal(16)
  await expect(win.health).toContainText('3 copies each')

  await steps.get()
  await expect(win.inspector.getByRole('region', { name: 'Value' })).toContainText(value)

  expect(await contentsOf(page)).toEqual({
    nodes: { ...before.nodes, [added]: 'running', [owner]: 'crashed' },
    keys: { ...before.keys, [key]: value }
  })
}

/** The steps by mouse, with a pointer that drifts during each click. */
export function pointerSteps(win: LabWindow): Steps {
  const { page } = win
  const form = page.getByRole('form', { name: 'Request' })
  const click = (name: string): Promise<void> => win.clickOn(form.getByRole('button', { name, exact: true }).first())
  return {
    put: async (key, value) => {
      await win.clickOn(form.getByLabel('Key', { exact: true }))
      await page.keyboard.type(key)
      await click('Put')
      await page.keyboard.type(value)
      await click('Put')
    },
    addNode: () => win.clickOn(win.button('Add node')),
    crash: async (id) => {
      await win.select(id)
      await win.clickOn(win.inspector.getByRole('button', { name: 'Crash', exact: true }))
    },
    get: () => click('Get')
  }
}
