/** A dialog that closes while the lab works on its request leaves nothing behind. */
import type { Page } from '@playwright/test'
import { startProgram, stopProgram } from '../harness/process'
import { dropFile } from '../window/drop'
import type { LabWindow } from '../window/lab-window'
import { NO_RING } from '../window/ring'
import { expect, fingerprint, test } from '../window/test'

/** Reloads the page, and withholds the first reply to `command`. Returns a function that runs `meanwhile` and delivers it. */
async function holdReply(page: Page, command: string) {
  let id: number | undefined
  let deliver: (() => void) | undefined
  await page.routeWebSocket(/\/door$/, (socket) => {
    const server = socket.connectToServer()
    socket.onMessage((data) => {
      const frame = JSON.parse(String(data))
      if (frame.command === command) id ??= frame.id
      server.send(data)
    })
    server.onMessage((data) => {
      const frame = JSON.parse(String(data))
      if (frame.t === 'reply' && frame.id === id) deliver = () => socket.send(data)
      else socket.send(data)
    })
  })
  await page.reload()
  await expect(page.getByTestId('health')).toHaveAttribute('data-live', /\d/)
  return async (meanwhile: () => Promise<void>) => {
    await expect.poll(() => deliver).toBeDefined()
    await meanwhile()
    deliver?.()
  }
}

async function startImport(win: LabWindow, name: string): Promise<void> {
  await dropFile(win.ring, `${name}.csv`, `key,value\n${name},1\n`)
  await expect(win.dialog('Import keys')).toContainText(`${name}.csv`)
  await win.button('Import').click()
}

const INTERRUPTIONS: Record<string, (win: LabWindow) => Promise<void>> = {
  Cancel: (win) => win.button('Cancel').click(),
  Escape: (win) => win.escape(),
  'another file': async (win) => {
    await dropFile(win.ring, 'other.csv', 'key,value\nother,1\n')
    await expect(win.dialog('Import keys')).toContainText('other.csv')
  }
}

for (const [name, interrupt] of Object.entries(INTERRUPTIONS))
  test(`${name} stops an import that is being read`, { tag: '@ci' }, async ({ win, lab, page }) => {
    const release = await holdReply(page, 'key.stake')
    await startImport(win, 'fruit:pear')
    await release(() => interrupt(win))
    // The first import would be stored before this one.
    await startImport(win, 'fruit:plum')
    const stored = async () => (await lab.call('key.list', { search: 'fruit:' })).rows.map(({ key }) => key)
    await expect.poll(stored).toEqual(['fruit:plum'])
  })

async function startExport(win: LabWindow, format: string): Promise<void> {
  await win.chooseFromMenu('More', 'Recordings…')
  await win.page.getByRole('combobox', { name: 'Format' }).click()
  await win.page.getByRole('option', { name: format }).first().click()
  await win.button('Export').click()
}

for (const [format, command] of Object.entries({ snapshot: 'record.export', video: 'record.moment' }))
  test(`closing the Recordings dialog stops the export of a ${format}`, async ({ win, page }) => {
    const release = await holdReply(page, command)
    const download = page.waitForEvent('download')
    await startExport(win, format)
    await release(() => win.dialog('Recordings').getByRole('button', { name: 'Close' }).click())
    await startExport(win, 'CSV')
    expect((await download).suggestedFilename()).toMatch(/\.csv$/)
  })

test('Cancel stops the sharing that is starting', { tag: '@served' }, async ({ win, lab, page }) => {
  const release = await holdReply(page, 'share.start')
  await win.chooseFromMenu('More', 'Share this ring…')
  await page.getByRole('combobox', { name: 'Address' }).click()
  await page.getByRole('option', { name: /^127\.0\.0\.1/ }).click()
  await win.dialog('Share this ring').getByLabel('Port').fill('0')
  await win.button('Start sharing').click()
  await release(async () => {
    expect((await lab.call('share.status', {})).sharing).not.toBeNull()
    await win.escape()
  })
  await expect.poll(async () => (await lab.call('share.status', {})).sharing).toBeNull()
})

/** Attaches to a node in another process, cancels before the reply, and then runs `check`. */
async function cancelAttach(win: LabWindow, check: () => Promise<void>): Promise<void> {
  const node = startProgram(process.execPath, ['out/main/cli.cjs', 'node', '--json', '--listen', '0'])
  try {
    const [, address = ''] = await node.prints(/"running".*"address":"([^"]+)"/)
    const release = await holdReply(win.page, 'ring.attach')
    await win.command('Attach to a ring')
    await win.dialog('Attach to a ring').getByLabel('Address').fill(address)
    await win.button('Attach').click()
    await release(() => win.button('Cancel').click())
    await check()
    expect(node.child.exitCode).toBeNull()
  } finally {
    await stopProgram(node)
  }
}

test("cancelling an attach keeps the lab's own ring", { tag: '@served' }, async ({ win, lab }) => {
  const before = await fingerprint(lab)
  await cancelAttach(win, async () => {
    await win.request('Get', 'absent')
    await expect(win.outcome).toContainText('absent')
    expect(await fingerprint(lab)).toEqual(before)
  })
})

test.describe('in an empty lab', () => {
  test.use({ seed: NO_RING })

  test('Cancel stops an attach', { tag: '@served' }, async ({ win, lab }) => {
    await cancelAttach(win, () => expect.poll(async () => (await lab.call('lab.state', {})).nodes).toEqual([]))
  })
})
