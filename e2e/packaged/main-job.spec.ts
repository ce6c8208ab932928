import { expect, labState, test } from '../harness/electron'
import { doMainJob } from '../harness/main-job'
import { closePackaged, launchPackaged } from '../harness/packaged'
import { play, pointerSteps } from '../harness/readme-steps'
import { LabWindow } from '../window/lab-window'

test('the main job in the packaged program, from the first window to the last process', { tag: '@ci' }, async () => {
  const app = await launchPackaged({ nodes: 16, sampleKeys: 200 })
  const ended = app.ended.then((how) => (typeof how === 'number' ? how : null))
  try {
    await doMainJob({ ...app, ended })
  } finally {
    await closePackaged(app)
  }
})

test('the README’s steps work in the packaged app', async () => {
  const app = await launchPackaged({ nodes: 16, sampleKeys: 200 })
  try {
    const win = new LabWindow(app.page)
    await win.expectIdeal(16)
    await expect.poll(async () => (await labState(app.page)).keys).toBe(200)
    await play(win, pointerSteps(win), 'watermelon', 'green')
  } finally {
    await closePackaged(app)
  }
})

test('a node gets a process of its own, which the program starts by its own command', async () => {
  const app = await launchPackaged({ nodes: 2, sampleKeys: 0 })
  try {
    const added = await app.page.evaluate(() => window.torusLab?.call('node.add', { process: true }))
    expect(added).toMatchObject({
      ok: true,
      value: { node: { state: 'running', process: { pid: expect.any(Number) } } }
    })
  } finally {
    await closePackaged(app)
  }
})
