/** Nodes in separate processes, as the window shows them. */
import { rmSync } from 'node:fs'
import { startProgram, stopProgram } from '../harness/process'
import { NO_RING } from '../window/ring'
import { expect, test } from '../window/test'

test(
  'a node gets a process of its own, which is shown, stopped, killed from outside, and started again',
  { tag: ['@ci', '@served'] },
  async ({ win, lab }) => {
    await win.chooseFromMenu('More ways to add nodes', 'One, in its own process')
    await win.expectIdeal(9)
    const node = (await lab.call('lab.state', {})).nodes.find(({ process }) => process !== undefined)
    const [id, pid] = [node?.id ?? '', node?.process?.pid ?? 0]
    await win.select(id)
    const facts = win.page.locator('.facts').last()
    await expect(facts).toContainText(new RegExp(`pid ${pid} · [\\d.]+ % CPU · [\\d.]+ MiB`))
    await win.page.keyboard.press('h')
    await win.expectState(id, 'hung')
    await expect(facts).toContainText(`pid ${pid} · stopped`)
    await win.page.keyboard.press('h')
    await win.expectState(id, 'running')
    // Its id is random, so its range may hold no keys.
    const held = (await lab.call('lab.state', {})).nodes.find((one) => one.id === id)?.keys ?? 0
    process.kill(pid, 'SIGKILL')
    await win.expectState(id, 'crashed')
    if (held > 0) await win.acknowledgeLosses()
    await win.page.keyboard.press('r')
    await win.expectIdeal(9)
  }
)

test.describe('a ring of other processes', () => {
  test.use({ seed: NO_RING })

  test(
    'is found from one address, and what its nodes do not report is marked as unknown',
    { tag: '@served' },
    async ({ win }, { outputDir }) => {
      const node = async (...args: string[]) => {
        const program = startProgram(process.execPath, ['out/main/cli.cjs', 'node', '--json', ...args])
        const [, id = '', address = ''] = await program.prints(/"running","id":"(\w+)","address":"([^"]+)"/)
        return { program, id, address }
      }
      const secret = `${outputDir}-secret`
      const observed = await node('--observers', secret)
      const silent = await node('--join', observed.address)
      const minter = startProgram(process.execPath, [
        'out/main/cli.cjs',
        'token',
        '--ring-secret',
        secret,
        '--role',
        'admin'
      ])
      const [token] = await minter.prints(/torus\.\S+/)
      try {
        await win.command('Attach to a ring')
        const dialog = win.dialog('Attach to a ring')
        await dialog.getByLabel('Address').fill('127.0.0.1:1')
        await dialog.getByLabel('Token').fill(token)
        await dialog.getByRole('button', { name: 'Attach' }).click()
        await expect(dialog.getByRole('alert')).toContainText('No node answers at: 127.0.0.1:1')
        await dialog.getByLabel('Address').fill(silent.address)
        await dialog.getByRole('button', { name: 'Attach' }).click()
        await expect(dialog).toBeHidden()
        await win.expectIdeal(2)
        await expect(win.row(silent.id)).toHaveAccessibleName(/keys \?/)
        await expect(win.row(observed.id)).toHaveAccessibleName(/keys \d/)
        await win.click(silent.id)
        await expect(win.page.getByText('Seen from outside: its fingers')).toBeVisible()
        // The lab does not own this process, but still notices its crash.
        observed.program.child.kill('SIGKILL')
        await win.expectState(observed.id, 'crashed')
      } finally {
        await Promise.all([observed, silent].map(({ program }) => stopProgram(program)))
        rmSync(secret, { force: true })
      }
    }
  )
})
