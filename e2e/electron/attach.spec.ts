/** The desktop window attached to a ring of other processes, to which it adds a node process of its own. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { expect, labState, test } from '../harness/electron'
import { type Running, startProgram, stopProgram } from '../harness/process'
import { LabWindow } from '../window/lab-window'

test.use({ nodes: 0, sampleKeys: 0 })

const CLI = 'out/main/cli.cjs'

async function attachToThree(win: LabWindow, address: string, secret: string) {
  const minter = startProgram(process.execPath, [CLI, 'token', '--ring-secret', secret, '--role', 'admin'])
  const [token] = await minter.prints(/torus\.\S+/)
  await win.command('Attach to a ring')
  const dialog = win.dialog('Attach to a ring')
  await dialog.getByLabel('Address').fill(address)
  await dialog.getByLabel('Token').fill(token)
  await dialog.getByRole('button', { name: 'Attach' }).click()
  await expect(dialog).toBeHidden()
  await win.expectIdeal(3)
}

test('a ring of processes is shown, queried, joined by a process of the app, and seen to lose one', async ({ page }, {
  outputDir
}) => {
  const win = new LabWindow(page)
  const secret = `${outputDir}-secret`
  const ring = startProgram(process.execPath, [CLI, 'ring', '3', '--json', '--observers', secret])
  try {
    const [, address = ''] = await ring.prints(/"ring","nodes":3,"at":"([^"]+)"/)
    const [, pid = ''] = /"pid":(\d+)/.exec(ring.output()) ?? []
    await attachToThree(win, address, secret)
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

test('crashed nodes whose folders a range waits for are declared gone', async ({ page }, { outputDir }) => {
  test.skip(process.platform === 'win32', 'Windows cannot suspend a process')
  const win = new LabWindow(page)
  const folder = `${outputDir}-ring`
  const secret = `${folder}/secret`
  mkdirSync(folder, { recursive: true })
  writeFileSync(secret, 'the-secret-of-the-observers-of-this-test', { mode: 0o600 })
  const nodes: Running[] = []
  const start = async (...args: string[]) => {
    const data = `${folder}/${nodes.length}`
    const node = startProgram(process.execPath, [CLI, 'node', '--data', data, '--observers', secret, ...args])
    nodes.push(node)
    await node.prints(/Press Ctrl\+C/)
    return /127\.0\.0\.1:\d+/.exec(node.output())?.[0] ?? ''
  }
  try {
    const address = await start()
    await start('--join', address)
    await start('--join', address)
    await attachToThree(win, address, secret)
    const members = async () =>
      (await labState(page)).nodes.flatMap(({ views = [] }) => views.map((one) => one.members.length))
    await expect.poll(async () => [...new Set(await members())]).toEqual([3])
    // Neither may see the other die.
    for (const signal of ['SIGSTOP', 'SIGKILL'] as const) for (const { child } of nodes.slice(1)) child.kill(signal)
    const buttons = page.getByRole('button', { name: /^Declare \w+ gone$/ })
    await win.health.click()
    for (const left of [2, 1]) {
      await expect(page.getByTestId('unserved')).toContainText('declare its node gone')
      await expect(buttons).toHaveCount(left)
      await buttons.first().click()
      await expect(page.getByText('Writes that only this folder holds will be lost')).toBeVisible()
      await page.getByRole('button', { name: 'Declare gone', exact: true }).click()
    }
    await win.expectIdeal(1)
  } finally {
    await Promise.all(nodes.map((node) => stopProgram(node)))
    rmSync(folder, { recursive: true, force: true })
  }
})
