import { expect, test } from '../harness/electron'
import { doMainJob } from '../harness/main-job'
import { closePackaged, launchPackaged } from '../harness/packaged'

test('the main job in the packaged program, from the first window to the last process', { tag: '@ci' }, async () => {
  const app = await launchPackaged({ nodes: 16, sampleKeys: 200 })
  const ended = app.ended.then((how) => (typeof how === 'number' ? how : null))
  try {
    await doMainJob({ ...app, ended })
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
