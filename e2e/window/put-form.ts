/** Types puts as a user does, and reads what the ring stores. `fill()` and `focus()` would hide faults of the caret. */
import type { Locator } from '@playwright/test'
import type { SocketClient } from './client'
import type { LabWindow } from './lab-window'

type Control = 'key' | 'value' | 'ttl' | 'barPut' | 'arrow' | 'options' | 'optionsPut' | 'cancel'

/** The controls of the request form. */
export function controlsOf({ page }: LabWindow): Record<Control, Locator> {
  const form = page.getByRole('form', { name: 'Request' })
  const options = form.getByRole('group', { name: 'Request options' })
  return {
    key: form.getByLabel('Key', { exact: true }),
    value: form.getByLabel('Value', { exact: true }),
    ttl: form.getByLabel('TTL in seconds'),
    barPut: form.getByRole('button', { name: 'Put', exact: true }).first(),
    arrow: form.getByRole('button', { name: 'Request options' }),
    options,
    optionsPut: options.getByRole('button', { name: 'Put', exact: true }),
    cancel: options.getByRole('button', { name: 'Cancel' })
  }
}

/** The state of every node, and the value of every key. */
export interface Contents {
  nodes: Record<string, string>
  keys: Record<string, string>
}

/** How `readContents` gives a value that has a TTL. */
export const expiring = (value: string): string => `${value} (expires)`

/** Reads the ring's contents from the lab. */
export async function readContents(lab: Pick<SocketClient, 'call'>): Promise<Contents> {
  const { nodes } = await lab.call('lab.state', {})
  const { rows } = await lab.call('key.list', { limit: 1000 })
  const values = rows.map(async ({ key, expiresAt }) => {
    // Unlike a get, the history causes no traffic on the ring.
    const value = (await lab.call('key.history', { key, limit: 1 })).value?.data
    return [key, value === undefined || expiresAt === null ? value : expiring(value)]
  })
  return {
    nodes: Object.fromEntries(nodes.map(({ id, state }) => [id, state])),
    keys: Object.fromEntries(await Promise.all(values))
  }
}

/** Puts ten keys without waiting for the answers, and returns what was typed. */
export async function putTenKeys(win: LabWindow, by: 'keyboard' | 'mouse' | 'touch'): Promise<Record<string, string>> {
  const { keyboard } = win.page
  const form = controlsOf(win)
  const press = (control: Locator): Promise<void> => (by === 'touch' ? control.tap() : win.clickOn(control))
  const entries = Array.from({ length: 10 }, (_, i) => [`${by}-${i}`, `next ${i}`] as const)
  if (by === 'keyboard') await keyboard.press('p')
  for (const [i, [key, value]] of entries.entries()) {
    if (by === 'keyboard') {
      await keyboard.type(key)
      await keyboard.press('Tab')
      await keyboard.type(`${value}\n`)
    } else {
      await press(form.key)
      await keyboard.press('ControlOrMeta+a')
      await keyboard.type(key)
      await press(form.barPut)
      await keyboard.type(value)
      await press(i % 2 === 0 ? form.barPut : form.optionsPut)
    }
  }
  return Object.fromEntries(entries)
}
