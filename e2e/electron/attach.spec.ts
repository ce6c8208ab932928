/** The desktop window attached to a ring of other processes, to which it adds a node process of its own. */
import { rmSync } from 'node:fs'
import { expect, labState, test } from '../harness/electron'
import { startProgram, stopProgram } from '../harness/process'
import { LabWindow } from '../window/lab-window'

test.use({ nodes: 0, sampleKeys: 0 })

const CLI = 'out/main/cli.cjs'

test('a ring of processes is shown, queried, joined by a process of the app, and seen to lose one', async ({ page }, {
  outputDir
}) => {
  const win = new LabWindow(page)
  const secret = `${outputDir}-secret`
  const ring = startProgram(process.execPath, [CLI, 'ring', '3', '--json', '--observers', secret])
  try {
    const [, address = ''] = await ring.prints(/"ring","nodes":3,"at":"([^"]+)"/)
    const [, pid = ''] = /"pid":(\d+)/.exec(ring.output()) ?? []
    const minter = startProgram(process.execPath, [CLI, 'token', '--ring-secret', secret, '--role', 'admin'])
    const [token] = await minter.prints(/torus\.\S+/)
    await win.command('Attach to a ring')
    const dialog = win.dialog('Attach to a ring')
    await dialog.getByLabel('Address').fill(address)
    await dialog.getByLabel('Token').fill(token)
    await dialog.getByRole('button', { name: 'Attach' }).click()
    await expect(dialog).toBeHidden()
    await win.expectIdeal(3)
    await win.chooseFromMenu('More ways to add nodes', 'One, in its own process')
    await win.expectIdeal(4)
    process.kill(Number(pid), 'SIGKILL')
    await expect
      .poll(async () => (await labState(page)).nodes.map(({ state }) => state).sort())
      .toEqual(['crashed', 'running', 'running', 'running'])
    await win.expectIdeal(3)
  } finally {
    await stopProgram(ring)
    rmSync(secret, { force: true })
  }
})
