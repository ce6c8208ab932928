/** A saved ring whose keys are only on crashed nodes, after a restart of the lab. */
import { expect, test } from '@playwright/test'
import { serveLab } from '../harness/lab'
import { startProgram, stopProgram } from '../harness/process'
import { enterLab, SocketClient } from '../window/client'
import { LabWindow } from '../window/lab-window'
import { RING_8 } from '../window/ring'
import { seedLab } from '../window/test'

const DOWN = RING_8.ids.slice(2, 5)

/** Saves a ring with three crashed neighbours, and returns the number of its lost keys. */
async function saveRing(data: string): Promise<number> {
  const served = await serveLab({ nodes: 0, sampleKeys: 0 }, [data])
  try {
    const lab = await SocketClient.open(served.origin, await enterLab(served.link, served.origin))
    await seedLab(lab, { ...RING_8, replicas: 3 })
    const replicas = async () =>
      (await lab.call('lab.state', {})).nodes.reduce((sum, { keys, copies = 0 }) => sum + keys + copies, 0)
    await expect.poll(replicas).toBe(3 * 60)
    await lab.call('node.bulk', { act: 'crash', nodes: DOWN, confirm: true })
    return (await lab.call('losses.list', {})).total
  } finally {
    await served.stop()
  }
}

test('the window shows the keys as lost, asks before forgetting them, and counts their return', async ({
  page
}, info) => {
  const folder = info.outputPath('data')
  const lost = await saveRing(`--data=${folder}`)
  expect(lost).toBeGreaterThan(1)
  const args = ['out/main/cli.cjs', 'serve', '--no-open', `--data=${folder}`]
  const program = startProgram(process.execPath, args, { XDG_CONFIG_HOME: info.outputDir })
  try {
    await page.addInitScript(() => localStorage.setItem('torus-lab.preferences', '{"callout":7,"slowMotion":"off"}'))
    await page.goto((await program.prints(/http:\S+token=\S+/))[0])
    const win = new LabWindow(page)
    await win.expectIdeal(5)
    await expect(win.health).toContainText(`${lost} keys lost, still on disk: restart `)
    await win.health.click()
    await expect(page.getByRole('region', { name: 'Lost keys' })).toContainText(`${lost} keys lost`)
    await expect(page.getByRole('region', { name: 'Lost keys' })).toContainText('user:')
    await page
      .getByRole('region', { name: 'Lost keys' })
      .getByRole('button', { name: /^user:/ })
      .first()
      .click()
    await expect(win.inspector).toContainText('no running node holds this key')
    await expect(win.inspector.getByRole('button', { name: /^Restart / })).toBeEnabled()
    await page.keyboard.press('Escape')

    await page.keyboard.press('Control+,')
    await expect(win.dialog('Settings')).toContainText(`Your ring is being saved in ${folder}.`)
    await win.button('Done').click()

    await win.showTab('Nodes')
    await win.button('Forget 3 stopped nodes').click()
    await expect(page.getByRole('alertdialog')).toContainText('nodes/ID.forgotten-1')
    await win.button('Cancel').click()

    await win.select(DOWN[0] ?? '')
    await win.inspector.getByRole('button', { name: 'Restart' }).click()
    await expect(win.outcome).toContainText(`It brought back ${lost} lost keys.`)
    await expect(win.health).not.toContainText('lost')
  } finally {
    await stopProgram(program)
  }
})
