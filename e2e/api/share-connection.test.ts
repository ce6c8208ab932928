/** The viewer's connection, run in Node against a real listener. */
import { expect, it, vi } from 'vitest'
import { FakeLab } from '../../src/main/api/test/fake-lab'
import { TestViewer } from '../../src/main/gateway/share/test/test-viewer'
import { shared } from '../../src/main/gateway/share/test/share-testing'
import { connected, OPEN } from './share-harness'

const ENDED = { state: 'closed', reason: 'The sharing has ended', final: true }

it('reconnects after a lost connection, and continues from a state', async () => {
  const lab = new FakeLab()
  const { sockets, seen, status } = connected((await shared(lab)).link)
  await expect.poll(status).toEqual(OPEN)
  sockets[0]?.terminate()
  lab.emit(3)
  await expect.poll(() => seen.updates.at(-1)).toMatchObject({ kind: 'state', state: { seq: 3 } })
  expect(seen.statuses.slice(-2)).toEqual([{ state: 'closed', reason: 'Connection lost', final: false }, OPEN])
})

it('says that the sharing has ended, and returns when the same link works again', async () => {
  const { link, listener } = await shared(new FakeLab())
  const { status } = connected(link)
  await expect.poll(status).toEqual(OPEN)
  await listener.close()
  await expect.poll(status).toEqual(ENDED)
  await shared(new FakeLab(), { port: listener.port })
  await expect.poll(status).toEqual(OPEN)
})

it('reports that sharing has ended if the link has an outdated secret', async () => {
  const { origin } = await shared(new FakeLab())
  await expect.poll(connected(`${origin}/an-earlier-secret/`).status).toEqual(ENDED)
})

it('says when there are too many viewers', async () => {
  const { link } = await shared(new FakeLab(), { limits: { viewers: 1 } })
  await TestViewer.open(link)
  await expect.poll(connected(link).status).toEqual({ state: 'closed', reason: 'Too many viewers', final: false })
})

it('repeats a request that was over the limit', async () => {
  const lab = new FakeLab()
  const { link } = await shared(lab, { limits: { totalRequests: { perSecond: 5, burst: 1 } } })
  const { connection, sockets, status } = connected(link)
  await expect.poll(status).toEqual(OPEN)
  const send = vi.spyOn(sockets[0]!, 'send')
  await Promise.all([1, 2].map((offset) => connection.call('key.list', { offset })))
  expect(lab.requests.filter(({ command }) => command === 'key.list')).toHaveLength(2)
  expect(send.mock.calls.length).toBeGreaterThan(2)
})
