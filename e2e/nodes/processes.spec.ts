/** Nodes in separate processes, as the window shows them. */
import { rmSync } from 'node:fs'
import { serveLab } from '../harness/lab'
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

  test('without a token, no panel shows an unknown count as zero', { tag: '@served' }, async ({ win, lab }) => {
    const program = startProgram(process.execPath, ['out/main/cli.cjs', 'node', '--json'])
    try {
      const [, id = '', address = ''] = await program.prints(/"running","id":"(\w+)","address":"([^"]+)"/)
      await lab.call('ring.attach', { address, token: '' })
      await expect.soft(win.health).toHaveText('1 node · ring ideal · keys unknown')
      await win.request('Get', 'colour')
      await expect.soft(win.page.getByText('seen only from outside: attach with a token').first()).toBeVisible()
      await win.click(id)
      for (const [tab, noun] of [
        ['Keys ?', 'keys'],
        ['Calls ?', 'calls']
      ]) {
        await win.inspector.getByRole('tab', { name: tab }).click()
        await expect.soft(win.inspector).toContainText(`Seen from outside: its ${noun} are unknown.`)
      }
      await win.showTab('Statistics')
      await expect.soft(win.page.getByRole('region', { name: 'Keys per node' })).toContainText('Unknown')
      // The rate includes the previous test's ring until the window's time has moved on, which takes a batch.
      await expect
        .poll(async () => {
          await lab.call('key.follow', { keys: [] })
          return win.page.getByRole('region', { name: 'Now', exact: true }).textContent()
        })
        .toContain('calls/s?')
      await win.showTab('Timeline')
      await expect.soft(win.panel('Timeline')).toContainText(/Keys\?.*Calls\/s\?/)
      await win.barButton('Tables').click()
      await win.page.getByRole('region', { name: 'Drawer' }).getByRole('tab', { name: 'Keys', exact: true }).click()
      await expect.soft(win.page.getByTestId('key-count')).toHaveText('keys unknown')
      await expect.soft(win.panel('Keys')).toContainText('The keys of nodes seen from outside are unknown.')
      await win.button('Crash').click()
      await expect.soft(win.page.getByRole('alertdialog')).toContainText('Its keys will be lost')
      await win.escape()
      await win.chooseFromMenu('More', 'New ring…')
      await expect.soft(win.dialog('New ring')).toContainText('1 live node and an unknown number of keys')
      await win.escape()
    } finally {
      await stopProgram(program)
    }
  })
})

test('`status` prints “?” for the keys of a node seen from outside, and its JSON keeps a number', async () => {
  const env = { TORUS_LAB_TOKEN: 'the-token-of-this-test' }
  const cli = (...args: string[]) => startProgram(process.execPath, ['out/main/cli.cjs', ...args], env)
  const node = cli('node', '--json')
  const served = await serveLab({ nodes: 0, sampleKeys: 0 }, [], env)
  const status = async (...flags: string[]): Promise<string> => {
    const run = cli('status', '--at', served.origin, ...flags)
    await run.ended
    return run.output()
  }
  try {
    const [, id = '', address = ''] = await node.prints(/"running","id":"(\w+)","address":"([^"]+)"/)
    await fetch(`${served.origin}/api/lab/ring.attach`, {
      method: 'POST',
      headers: { authorization: `Bearer ${env.TORUS_LAB_TOKEN}`, 'content-type': 'application/json' },
      body: JSON.stringify({ address, token: '' })
    })
    await expect.poll(status).toMatch(/ running .* \?$/m)
    const json = JSON.parse(await status('--json')) as object
    expect(Object.keys(json)).toEqual(['ok', 'sentence', 'silent', 'nodes'])
    expect(json).toMatchObject({ nodes: [{ id, keys: 0 }] })
  } finally {
    await Promise.all([served.stop(), stopProgram(node)])
  }
})
