/**
 * The CPU time of the page's main thread for a click, a second of traffic and an idle second. It is thread time, so other
 * programs on the machine do not count.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { CDPSession, Page } from '@playwright/test'
import { median, type Report } from './figures'
import { Client, firstRing, inBrowser, Load, metrics, openPage } from './frames'
import { ServedLab } from './served-lab'

const NODES = 64
/** The keys need not exist: a get sends the same messages either way. */
const KEYS = 200
const GETS_PER_SECOND = 100
const CLICKS = 20
/** Well within the time for which the window stays awake after an input. */
const SAMPLE_MS = 3000
/** Until the last motions have ended and left the legend. */
const CALM_MS = 6000

/** Adds the three figures, each the median of `runs` samples. */
export async function pageFigures(report: Report, app: string, runs: number): Promise<void> {
  await inBrowser('page', async (browser) => {
    const lab = await ServedLab.start({ app, nodes: NODES })
    try {
      const { page, session } = await openPage(browser, lab)
      const client = await Client.open(lab.origin, session)
      while ((await lab.call('lab.state', {})).health.behind.length > 0) await sleep(250)
      await firstRing(page, lab, NODES)
      const thread = await page.context().newCDPSession(page)
      await thread.send('Performance.enable', { timeDomain: 'threadTicks' })
      const add = async (name: string, note: string, sample: () => Promise<number>): Promise<void> => {
        const samples: number[] = []
        // The first sample lets V8 compile the code.
        for (let run = 0; run <= runs; run++) samples.push(await sample())
        report.add({ name: `page_${name}_ms/${NODES}`, value: median(samples.slice(1)), unit: 'ms', note })
      }

      await sleep(CALM_MS)
      await add('idle', 'an idle second while the window is awake', () => awakeSecond(page, thread))
      // Through one node, or the lab would spend its time opening links between all pairs.
      const load = new Load(client, GETS_PER_SECOND, KEYS, (await lab.call('lab.state', {})).nodes[0]?.id)
      await add('traffic', `a second with ${GETS_PER_SECOND} gets`, () => awakeSecond(page, thread))
      load.stop()
      // A machine too busy to serve the load gives the page less to draw.
      report.add({
        name: `page_gets_per_s/${NODES}`,
        value: load.perSecond,
        unit: '/s',
        note: 'the load that was served'
      })
      await sleep(CALM_MS)
      await add('click', 'pointing at a node and clicking it', () => pointAndClick(page, thread))
      client.close()
    } finally {
      await lab.stop()
    }
  })
}

/** The main thread's CPU time during `work`, ms. */
async function threadMs(thread: CDPSession, work: () => Promise<unknown>): Promise<number> {
  const seconds = async (): Promise<number> => (await metrics(thread)).get('ThreadTime') ?? Number.NaN
  const before = await seconds()
  await work()
  return ((await seconds()) - before) * 1000
}

async function awakeSecond(page: Page, thread: CDPSession): Promise<number> {
  await page.keyboard.press('Shift')
  const startMs = performance.now()
  const usedMs = await threadMs(thread, () => sleep(SAMPLE_MS))
  return (usedMs / (performance.now() - startMs)) * 1000
}

/** The mean over several nodes, from the pointer's arrival until the inspector has drawn the node's tables. */
async function pointAndClick(page: Page, thread: CDPSession): Promise<number> {
  const centres = await page.evaluate<[number, number][]>(CENTRES)
  const usedMs = await threadMs(thread, async () => {
    for (let click = 0; click < CLICKS; click++) {
      const [x, y] = centres[(click * 3) % centres.length] ?? [0, 0]
      await page.mouse.move(x, y)
      await page.evaluate(PAINTED)
      await page.mouse.down()
      await page.mouse.up()
      await page.evaluate(TABLES_PAINTED)
    }
  })
  return usedMs / CLICKS
}

const CENTRES = `[...document.querySelectorAll('[data-testid="ring"] [data-node]')]
  .map((node) => node.getBoundingClientRect())
  .map(({ x, y, width, height }) => [x + width / 2, y + height / 2])`

const PAINTED = `new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))`

const TABLES_PAINTED = `(async () => {
  for (let frame = 0; frame < 600; frame++) {
    await ${PAINTED}
    if (document.querySelector('[aria-label="Neighbours"] [data-verdict]') !== null) return
  }
  throw new Error('the inspector did not show the clicked node')
})()`
