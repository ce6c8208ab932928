/** What only the HTML file does: its policy, limits and links, reloads, a frozen tab, and snapshots to and from a served lab. */
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { once } from 'node:events'
import { steadyDelay } from '../../src/shared/model/fault'
import { PAPER_RING } from '../../src/shared/ring/paper-ring'
import { serveLab } from '../harness/lab'
import { expectPolicyHolds } from '../harness/policy'
import { WEB_FILE, WEB_URL } from '../harness/web'
import { enterLab, SocketClient } from '../window/client'
import { ringOf, snapshotOf } from '../window/ring'
import { expect, test, USUAL_HEALTH } from './test'

test(
  'on a static host the page requests only itself, and its security policy also binds the worker',
  { tag: '@ci' },
  async ({ page }) => {
    const requests: string[] = []
    const server = createServer((request, response) => {
      requests.push(request.url ?? '')
      response.writeHead(200, { 'content-type': 'text/html', 'access-control-allow-origin': '*' })
      response.end(readFileSync(WEB_FILE))
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    try {
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/course/lab.html`
      await page.goto(url)
      await expect(page.getByTestId('health')).toHaveText(USUAL_HEALTH)
      await expectPolicyHolds(page, url)
      const [worker] = page.workers()
      expect(
        await worker?.evaluate(
          (to) =>
            fetch(to).then(
              () => 'sent',
              () => 'refused'
            ),
          url
        )
      ).toBe('refused')
      expect(requests).toEqual(['/course/lab.html'])
    } finally {
      server.closeAllConnections()
      server.close()
    }
  }
)

test('it hides processes, disks and ports, saves its settings, and asks before a reload loses work', async ({
  win,
  lab
}) => {
  const { page } = win
  const dialogs: string[] = []
  page.on('dialog', (dialog) => {
    dialogs.push(dialog.type())
    void dialog.accept()
  })
  await page.goto(WEB_URL)
  await expect(win.health).toHaveText(USUAL_HEALTH)
  await win.button('More ways to add nodes').click()
  await expect(page.getByRole('menu')).toContainText('Add many')
  await expect(page.getByRole('menu')).not.toContainText(/process|Attach/)
  await page.getByRole('menuitem', { name: 'At a chosen id…' }).click()
  await expect(page.getByRole('dialog').getByRole('textbox')).toHaveCount(1)
  await win.escape()
  await win.chooseFromMenu('More', 'Settings…')
  await expect(win.dialog('Settings')).toContainText('saved in this browser')
  await expect(win.dialog('Settings')).not.toContainText(/disk|Threads|command line/)
  await win.escape()
  expect(await lab.reply('node.add', { process: true })).toMatchObject({ ok: false })
  await lab.call('settings.set', { nodes: 3, sampleKeys: 0 })
  await lab.call('node.add', {})

  await page.reload()
  await win.expectIdeal(3)
  await expect(win.messages).toContainText('the previous ring is gone')
  expect(dialogs).toEqual(['beforeunload'])

  // After a snapshot, there is nothing to lose.
  await win.button('Add node').click()
  await win.expectIdeal(4)
  await page.keyboard.press('Control+e')
  await expect(win.messages).toContainText('Started the download')
  await page.reload()
  await win.expectIdeal(3)
  await expect(page.getByText('the previous ring is gone')).toHaveCount(0)
  expect(dialogs).toHaveLength(1)
})

test('a reload during a lesson says that the user’s ring is gone, if that had work', async ({ win, lab }) => {
  const { page } = win
  const lesson = page.getByRole('region', { name: /^Lesson: Hashing/ })
  page.on('dialog', (dialog) => void dialog.accept())
  await page.goto(WEB_URL)
  await expect(win.health).toHaveText(USUAL_HEALTH)
  await lab.call('key.put', { key: 'mine', value: { encoding: 'utf8', data: 'work' } })
  await win.command('Hashing on a circle')
  await win.button('Begin').click()
  await expect(lesson).toContainText('Answer first')
  await page.reload()
  await expect(win.messages).toContainText('the previous ring is gone')
  await expect(lesson).toContainText('Answer first')
  await page.reload()
  await expect(lesson).toContainText('Answer first')
  await expect(page.getByText('the previous ring is gone')).toHaveCount(0)
})

test('leaving the page asks while actions are recorded', async ({ win }) => {
  const objects = () => win.page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })))
  await win.page.goto(WEB_URL)
  await expect(win.health).toHaveText(USUAL_HEALTH)
  await win.showTab('Scenarios')
  expect(await objects()).toBe(false)
  await win.button('Record my actions').click()
  await expect.poll(objects).toBe(true)
})

test('links start the paper’s ring or a lesson, and copied links name the file', async ({ win, lab }) => {
  const { page } = win
  await page.goto(`${WEB_URL}#/ring/paper`)
  await expect(win.health).toContainText(`${PAPER_RING.ids.length} nodes · ring ideal · ${PAPER_RING.keys.length} keys`)
  expect((await lab.call('lab.state', {})).nodes.map(({ id }) => id)).toEqual(PAPER_RING.ids)
  await win.command('Copy a link that starts')
  await expect(win.messages).toContainText(`${WEB_URL}#/ring/paper`)
  await page.keyboard.press('Shift+L')
  await page.getByRole('complementary', { name: 'Lessons' }).getByRole('button', { name: 'Copy link' }).click()
  await expect(win.messages).toContainText(`${WEB_URL}#/lesson/hashing`)
  await page.evaluate(() => (location.hash = '#/lesson/nothing'))
  await expect(win.messages).toContainText('Unknown lesson: nothing')

  const student = await page.context().newPage()
  await page.close()
  await student.goto(`${WEB_URL}#/lesson/hashing`)
  await expect(student.getByRole('region', { name: /^Lesson: Hashing/ })).toContainText('Answer first')
})

test('no node is found dead after the browser has suspended the worker', async ({ win, lab }) => {
  await win.page.goto(WEB_URL)
  await expect(win.health).toHaveText(USUAL_HEALTH)
  // Frequent, slow calls, so that many are in flight when the thread stops for several timeouts.
  await lab.call('settings.set', { stabilizeIntervalMs: 100 })
  await lab.call('fault.set', { faults: [steadyDelay(null, null, 20)] })
  const state = () => lab.call('lab.state', {})
  const before = await state()
  await win.page.workers()[0]?.evaluate(() => {
    for (const endMs = performance.now() + 1500; performance.now() < endMs;);
  })
  await expect.poll(async () => (await state()).atMs).toBeGreaterThan(before.atMs + 3000)
  const types = new Set<string>()
  for (let beforeSeq = (await state()).seq + 1; beforeSeq > before.seq;) {
    const { events } = await lab.call('events.page', { beforeSeq, limit: 2000 })
    for (const { seq, type } of events) if (seq > before.seq) types.add(type)
    beforeSeq = events[0]?.seq ?? 0
  }
  expect(types).toContain('stabilized')
  expect(types).not.toContain('peer-dead')
  await expect(win.health).toContainText(USUAL_HEALTH)
})

test('it runs 256 nodes and refuses more, also in a snapshot', async ({ win, lab }) => {
  test.slow()
  await win.page.goto(WEB_URL)
  await expect(win.health).toHaveText(USUAL_HEALTH)
  const refusal = { ok: false, error: { message: 'too many nodes: 257 (limit 256)' } }
  const text = JSON.stringify(snapshotOf(ringOf(257)))
  expect(await lab.reply('snapshot.restore', { text, confirm: true })).toMatchObject(refusal)
  expect(await lab.reply('node.addMany', { count: 241 })).toMatchObject(refusal)
  await expect(win.health).toHaveText(USUAL_HEALTH)
  await lab.call('node.addMany', { count: 240 })
  await expect(win.health).toContainText('256 nodes · ring ideal · 200 keys', { timeout: 450_000 })
})

test('snapshots with their recordings go to a lab on gRPC and back', async ({ win, lab }) => {
  const served = await serveLab({ nodes: 3, sampleKeys: 5 })
  try {
    const other = await SocketClient.open(served.origin, await enterLab(served.link, served.origin))
    await win.page.goto(WEB_URL)
    await expect(win.health).toHaveText(USUAL_HEALTH)
    const written = [lab, other].map((one) => one.call('record.export', { format: 'snapshot', fromMs: 0 }))
    const [ofPage = '', ofServed = ''] = (await Promise.all(written)).map(({ text }) => text)
    for (const [reader, text, nodes, keys] of [
      [other, ofPage, 16, 200],
      [lab, ofServed, 3, 5]
    ] as const) {
      const { warning, record } = await reader.call('snapshot.read', { text })
      expect({ warning, record }).toMatchObject({ warning: undefined, record: { flaws: [], hasKeys: true } })
      expect((await reader.call('snapshot.restore', { text, confirm: true })).nodes).toHaveLength(nodes)
      await expect.poll(async () => (await reader.call('lab.state', {})).keys).toBe(keys)
    }
    other.close()
  } finally {
    await served.stop()
  }
})
