/** `torus-lab://` links as the system passes them, on the first start and on a later one. */
import { closeDesktop, electronPath, expect, labState, launchDesktop, test } from '../harness/electron'
import { ROOT, startProgram } from '../harness/process'
import { LabWindow } from '../window/lab-window'

test.use({ nodes: 4, sampleKeys: 20 })

const LINK = 'torus-lab://key/user%3A0013'

test('an app started with a link to a key shows that key in the inspector', async ({ nodes, sampleKeys }) => {
  const desktop = await launchDesktop({ nodes, sampleKeys }, [LINK])
  try {
    await expect(new LabWindow(desktop.page).inspector).toContainText('user:0013')
  } finally {
    await closeDesktop(desktop)
  }
})

test('a link passed to a second instance opens in the running window, which reports invalid links', async ({
  desktop,
  page
}) => {
  const win = new LabWindow(page)
  await win.expectIdeal(4)
  const messages = page.getByRole('list', { name: 'Messages' })
  const follow = async (link: string) => {
    const sandbox = process.getuid?.() === 0 ? ['--no-sandbox'] : []
    const second = startProgram(electronPath(), [ROOT, ...sandbox, `--user-data-dir=${desktop.userDataDir}`, link])
    expect(await second.ended).toBe(0)
    expect(second.output()).toContain('Torus Lab is already running')
  }
  const id = (await labState(page)).nodes[2]?.id ?? ''
  await follow(`torus-lab://node/${id}`)
  await expect(win.inspector.getByRole('heading', { name: id.slice(0, 4) })).toBeVisible()

  await follow('torus-lab://planet/earth')
  await expect(messages).toContainText('Not a Torus Lab link: torus-lab://planet/earth')
  await follow(`torus-lab://key/${'k'.repeat(5000)}`)
  await expect(messages).toContainText('link is too long: 5016 characters (limit 4096)')
  await expect(win.inspector.getByRole('heading', { name: id.slice(0, 4) })).toBeVisible()
})
