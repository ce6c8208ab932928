/** The window's labels and captions for messages that no narration draws, computed from a lab on virtual time. */
import { afterEach, expect, test } from 'vitest'
import { ok, send } from '../../src/main/lab/test/testing'
import { VirtualLab } from '../../src/main/lab/virtual-lab'
import { narrate } from '../../src/renderer/features/slow-motion/live-words'
import { classifiedFlights } from '../../src/renderer/state/stage/flights'
import { applyUpdate, EMPTY_LAB } from '../../src/renderer/state/model/lab-view'
import { followedRequest, liveStep } from '../../src/renderer/state/stage/route-steps'
import type { RequestProgress } from '../../src/shared/model/schemas/request-path'
import { leaderOf } from '../../src/shared/model/services/raft-members'
import { nodeLabel, ownerOf } from '../../src/shared/ring/ids'
import { idOf, RING_8 } from '../window/ring'

let lab: VirtualLab
afterEach(() => lab.close())

const PUT = { key: 'a', value: { encoding: 'utf8', data: 'b' }, from: idOf('0a1f') } as const

/** Starts a ring in automatic slow motion. The result grows by what the window would show after each batch. */
async function watch({ showsRaft = false, prepare = async () => {} } = {}) {
  lab = new VirtualLab({ settings: { replicas: 3 } })
  await ok(lab, 'lab.start', { count: 8, ids: [...RING_8.ids], sampleKeys: 60 })
  await prepare()
  await lab.time.pass(5000)
  const shown = { labels: new Set<string>(), headlines: '' }
  let view = EMPTY_LAB
  let request: RequestProgress | null = null
  lab.subscribe((update) => {
    view = applyUpdate(view, update, 0).view
    const narration = showsRaft ? null : (view.clock.slow?.narration ?? null)
    const flights = classifiedFlights(view, narration, showsRaft)
    for (const { label } of flights) if (label !== null) shown.labels.add(label.replace(/\b[\da-f]{4}\b/, 'N'))
    request = followedRequest(view, request)
    const step = request === null ? null : liveStep(request, view)
    const words = narrate(view, narration, flights, showsRaft, step)
    const line = `${[words?.caption[0] ?? '', words?.note ?? ''].join(' ').trim()}\n`
    if (!shown.headlines.endsWith(line)) shown.headlines += line
  })
  await ok(lab, 'clock.slow', { automatic: true, paced: !showsRaft })
  return shown
}

const until = async (isDone: () => boolean) => expect(await lab.time.until(isDone, 120_000)).toBe(true)
const untilRealTime = () => until(() => lab.model.clock.slow === undefined)

test('a leave labels only the calls of its narration, and is never said to copy a write', async () => {
  const shown = await watch()
  void send(lab, 'node.leave', { node: idOf('8f22') })
  await untilRealTime()
  expect([...shown.labels]).toEqual([expect.stringMatching(/^push \d+ keys$/), 'vote', 'leaving', 'notify'])
  expect(shown.headlines).not.toContain('the write')
})

test('a put during a join is labelled and narrated', async () => {
  const shown = await watch()
  void send(lab, 'node.add', { id: idOf('7000') })
  await lab.time.pass(3000)
  await ok(lab, 'key.put', PUT)
  await untilRealTime()
  expect(shown.headlines).toMatch(/0a1f needs no lookup[^]*stores a, and copies it[^]*replies to 0a1f[^]*7000 now owns/)
})

test('a dropped message of a request is said to be lost', async () => {
  const shown = await watch()
  const put = ok(lab, 'key.put', PUT)
  const write = () => lab.model.flights.find(({ method }) => method === 'write')
  await until(() => write() !== undefined)
  await ok(lab, 'clock.decide', { flight: write()!.flight, decision: 'drop' })
  await put
  expect(shown.headlines).toMatch(/needs no lookup[^]*The message is lost[^]*0a1f sends the put to/)
})

test('a Raft election is labelled and narrated', async () => {
  const [node = '', ...nodes] = RING_8.ids.slice(0, 5)
  const prepare = async () => void (await ok(lab, 'node.order', { node, order: { raft: { do: 'form', nodes } } }))
  const shown = await watch({ showsRaft: true, prepare })
  await ok(lab, 'node.crash', { node: leaderOf([...lab.model.nodes.values()]) ?? '' })
  await untilRealTime()
  expect([...shown.labels]).toEqual(expect.arrayContaining(['PreVote 2', 'RequestVote 2', 'granted']))
  expect(shown.headlines).toMatch(/has no leader[^]*has timed out[^]*asks for votes in term 2/)
})

test.each([0, 300, 3000, 6000])('a get %i ms after its owner crashed waits for the narrated takeover', async (ms) => {
  const shown = await watch()
  const key = 'user:0003'
  const { id, holders } = (await ok(lab, 'key.history', { key })).row!
  await ok(lab, 'key.follow', { keys: [key] })
  const owner = ownerOf(RING_8.ids, id)!
  await ok(lab, 'node.crash', { node: owner })
  await lab.time.pass(ms)
  const from = RING_8.ids.find((node) => !holders.includes(node))!
  expect((await ok(lab, 'key.get', { key, from })).result).toBe('found')
  await untilRealTime()
  expect(shown.headlines).toMatch(/refuses the connection[^]*The get waits for a new owner[^]*now owns user:0003/)
  expect(shown.headlines).not.toMatch(new RegExp(`${nodeLabel(from)} (asks|sends|calls)|replies to`))
  expect(shown.headlines.slice(shown.headlines.indexOf('now owns'))).not.toContain('waits')
})
