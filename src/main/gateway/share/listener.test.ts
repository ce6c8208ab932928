import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, it, vi } from 'vitest'
import { WebSocket } from 'ws'
import { SHARING_ENDED, VIEWER_ATTRIBUTE } from '../../../shared/api/viewer'
import { FakeLab } from '../../api/test/fake-lab'
import { TestViewer } from './test/test-viewer'
import { SECRET, shared } from './test/share-testing'

const WAIT = { interval: 10 }
/** A rate at which a test never sees a token return. */
const only = (burst: number) => ({ perSecond: 0.01, burst })

async function started(link: string, options = {}): Promise<TestViewer> {
  const viewer = await TestViewer.open(link, options)
  await vi.waitFor(() => expect(viewer.received).toBe(1), WAIT)
  return viewer
}

describe('the link', () => {
  it('serves the window, marked as a viewer and compressed', async () => {
    const { link } = await shared(new FakeLab())
    const page = await fetch(link.slice(0, -1))
    expect([page.url, page.headers.get('content-encoding')]).toEqual([link, 'gzip'])
    expect(await page.text()).toContain(`<html ${VIEWER_ATTRIBUTE} lang`)
    expect(await (await fetch(`${link}assets/index-1.js`)).text()).toBe('start()')
  })

  it.each(['', 'assets/index-1.js', 'wrong/', `${SECRET}x/`, 'wrong/status'])('answers 404 at /%s', async (path) => {
    const { origin } = await shared(new FakeLab())
    expect((await fetch(`${origin}/${path}`)).status).toBe(404)
    await expect(TestViewer.open(`${origin}/${path}`)).rejects.toThrow('404')
  })

  it('works under the path prefix of a proxy', async () => {
    const link = `${(await shared(new FakeLab())).origin}/courses/ring/${SECRET}/`
    expect((await fetch(link.slice(0, -1))).url).toBe(link)
    expect(await (await fetch(`${link}assets/index-1.js`)).text()).toBe('start()')
    await started(link)
  })

  it('tells viewers when the sharing ends', async () => {
    const lab = new FakeLab()
    const { link, listener } = await shared(lab)
    const viewer = await started(link)
    await listener.close()
    expect(await viewer.closed).toEqual({ code: SHARING_ENDED, reason: 'the sharing has ended' })
    expect(lab.listeners.size).toBe(0)
  })
})

describe('updates', () => {
  it('are read from the lab and encoded once for all viewers', async () => {
    const lab = new FakeLab()
    const { link } = await shared(lab)
    const viewers = await Promise.all([1, 2, 3].map(() => started(link)))
    const stringify = vi.spyOn(JSON, 'stringify')
    for (let i = 0; i < 5; i++) lab.emit()
    await vi.waitFor(() => expect(viewers.map(({ received }) => received)).toEqual([2, 2, 2]), WAIT)
    const encodings = stringify.mock.calls.filter(([body]) => body?.updates !== undefined)
    stringify.mockRestore()
    expect([encodings.length, lab.listeners.size]).toEqual([1, 1])
    for (const { updates } of viewers)
      expect(updates.slice(1)).toMatchObject([1, 2, 3, 4, 5].map((lastSeq) => ({ lastSeq })))
  })

  it('skip a slow viewer, which then continues from a state', async () => {
    const lab = new FakeLab()
    const { link } = await shared(lab)
    const [slow, fast] = [await started(link), await started(link)]
    slow.acknowledges = false
    const emitter = setInterval(() => lab.emit(), 20)
    await vi.waitFor(() => expect(fast.received).toBeGreaterThan(slow.received + 3), WAIT)
    clearInterval(emitter)
    slow.acknowledge()
    await vi.waitFor(() => expect(slow.updates.at(-1)).toMatchObject({ kind: 'state', state: { seq: lab.seq } }), WAIT)
    expect(fast.updates.filter(({ kind }) => kind === 'state')).toHaveLength(1)
  })
})

describe('limits', () => {
  it('answer 429 with Retry-After beyond the number of viewers, until one leaves', async () => {
    const { link, listener } = await shared(new FakeLab(), { limits: { viewers: 1 } })
    const first = await TestViewer.open(link)
    const status = await fetch(`${link}status`)
    expect([status.status, status.headers.get('retry-after')]).toEqual([429, '10'])
    const refused = await new Promise((resolve) =>
      new WebSocket(`${link}socket`).on('unexpected-response', (request, { statusCode, headers }) => {
        resolve([statusCode, headers['retry-after']])
        request.destroy()
      })
    )
    expect(refused).toEqual([429, '10'])
    first.socket.close()
    await vi.waitFor(() => expect(listener.viewers).toBe(0), WAIT)
    await TestViewer.open(link)
  })

  it('answer 429 beyond the rate of HTTP requests, which a wrong link does not use up', async () => {
    const { link, origin } = await shared(new FakeLab(), { limits: { httpRequests: only(1) } })
    const answers = [await fetch(`${origin}/wrong/`), await fetch(link), await fetch(link)]
    expect(answers.map(({ status }) => status)).toEqual([404, 200, 429])
    expect(Number(answers[2]?.headers.get('retry-after'))).toBeGreaterThan(60)
  })

  const isLimited = async (viewer: TestViewer, request = {}) =>
    'retryAfterMs' in (await viewer.call('key.list', request))

  it("refuse one viewer's excess, then everyone's, with the time to wait", async () => {
    const { link } = await shared(new FakeLab(), { limits: { viewerRequests: only(2), totalRequests: only(3) } })
    const [a, b] = [await TestViewer.open(link), await TestViewer.open(link)]
    const limited: boolean[] = []
    for (const viewer of [a, a, a, b, b]) limited.push(await isLimited(viewer))
    expect(limited).toEqual([false, false, true, false, true])
  })

  it('refuse new work to a viewer that has used up its time, but not a shared reply', async () => {
    const lab = new FakeLab()
    const { link } = await shared(lab, { limits: { viewerWork: only(1) } })
    const [a, b] = [await started(link), await started(link)]
    expect(await isLimited(a, { offset: 1 })).toBe(false)
    expect(await isLimited(a, { offset: 2 })).toBe(true)
    const both = await Promise.all([isLimited(b, { offset: 2 }), isLimited(b, { offset: 2 })])
    expect([both, lab.requests.length]).toEqual([[false, false], 2])
  })

  it('refuse new work to everyone when the total time is used up', async () => {
    const { link } = await shared(new FakeLab(), { limits: { totalWork: only(1) } })
    const [a, b] = [await TestViewer.open(link), await TestViewer.open(link)]
    expect([await isLimited(a, { offset: 1 }), await isLimited(b, { offset: 2 })]).toEqual([false, true])
  })

  it("count all the time that another thread takes, and still answer the viewer's heartbeat", async () => {
    const lab = new FakeLab()
    vi.spyOn(lab, 'handle').mockImplementationOnce(() => sleep(120, { ok: true, value: {} } as never))
    const { link } = await shared(lab, { limits: { viewerWork: only(100) } })
    const viewer = await TestViewer.open(link)
    expect([await isLimited(viewer, { offset: 1 }), await isLimited(viewer, { offset: 2 })]).toEqual([false, true])
    expect(await viewer.call('lab.alive')).not.toHaveProperty('retryAfterMs')
  })

  it('disconnect a viewer that floods, sends nonsense or stops answering pings', async () => {
    const { link } = await shared(new FakeLab(), { limits: { viewerRequests: only(2) } })
    const [flooding, babbling] = [await TestViewer.open(link), await TestViewer.open(link)]
    for (let i = 0; i < 9; i++) flooding.acknowledge()
    babbling.socket.send('{')
    const { link: pinging } = await shared(new FakeLab(), { limits: { pingMs: 20 } })
    const asleep = await TestViewer.open(pinging, { autoPong: false })
    const closed = await Promise.all([flooding.closed, babbling.closed, asleep.closed])
    expect(closed.map(({ code }) => code)).toEqual([1006, 1008, 1006])
  })
})
