/** The page does no needless work. V8 counts the calls, so the result does not depend on the machine's speed. */
import { expect, test } from '../window/test'

/** The bundle is minified, so each function is found by text that only its body has. */
const MARKERS = { RingView: /"data-over":/g, placeNodes: /glyph:[\w$]+,live:/g }

test(
  'a selection places no nodes, and traffic does not render the ring',
  { tag: '@ci' },
  async ({ win, lab, seed }) => {
    const { page } = win
    // An animated zoom would still be rendering when the counting starts.
    await page.emulateMedia({ reducedMotion: 'reduce' })
    const url = await page.locator('script[src]').evaluate((script: HTMLScriptElement) => script.src)
    const source = await (await page.request.get(url)).text()
    const profiler = await page.context().newCDPSession(page)
    await profiler.send('Profiler.enable')
    await profiler.send('Profiler.startPreciseCoverage', { callCount: true })
    const calledSinceLast = async () => {
      const { result } = await profiler.send('Profiler.takePreciseCoverage')
      const functions = result.filter((script) => script.url === url).flatMap((script) => script.functions)
      return functions.flatMap(({ ranges }) => ranges.slice(0, 1)).filter(({ count }) => count > 0)
    }

    // Zooming runs both functions, which reveals where they start.
    const before = await win.disc(seed.ids[0]!).getAttribute('transform')
    await page.keyboard.press('+')
    await expect(win.disc(seed.ids[0]!)).not.toHaveAttribute('transform', before!)
    await page.keyboard.press('0')
    await expect(win.disc(seed.ids[0]!)).toHaveAttribute('transform', before!)
    const zooming = await calledSinceLast()
    const starts = Object.entries(MARKERS).map(([name, marker]) => {
      const found = [...source.matchAll(marker)]
      expect(found, `the marker of ${name}`).toHaveLength(1)
      const around = zooming.filter(
        ({ startOffset, endOffset }) => startOffset < found[0]!.index && found[0]!.index < endOffset
      )
      expect(around, `calls of ${name}`).not.toEqual([])
      return [name, Math.max(...around.map(({ startOffset }) => startOffset))] as const
    })
    const callsDuring = async (work: () => Promise<void>) => {
      await calledSinceLast()
      await work()
      const called = await calledSinceLast()
      return Object.fromEntries(
        starts.map(([name, at]) => [name, called.find((one) => one.startOffset === at)?.count ?? 0])
      )
    }

    const traffic = await callsDuring(async () => {
      for (const [index, from] of seed.ids.entries()) {
        await lab.call('key.get', { key: `missing:${index}`, from })
        await expect(win.outcome).toContainText(`missing:${index}`)
      }
    })
    expect(traffic).toEqual({ RingView: 0, placeNodes: 0 })

    // The first selection opens the inspector, which may move the ring.
    await win.select(seed.ids[0]!)
    const selecting = await callsDuring(async () => {
      for (const id of seed.ids.slice(1, 4)) await win.select(id)
    })
    expect(selecting['RingView']).toBeGreaterThan(0)
    expect(selecting['placeNodes']).toBe(0)
    await page.close()
  }
)
