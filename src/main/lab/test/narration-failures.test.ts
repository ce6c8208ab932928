/** Overlapping failures of a key's holders: the caption, the close-up, the status and the replay must agree. */
import { expect, test } from 'vitest'
import { type Id, nodeLabel } from '../../../shared/ring/ids'
import { subjectsIn } from '../../../shared/walkthrough/subjects'
import { Watcher } from './oracle/watcher'
import { ok, send } from './testing'
import { eventsOf, latest, read, stepOf } from './walkthrough-oracle'

const KEY = 'user:0007'
const FIRST_SEED = Number(process.env['FUZZ_SEED'] ?? 1)

/** A ring, and the holders of `KEY` with the owner first. */
async function ring(replicas: number, perMachine = 1) {
  const watcher = await Watcher.start(perMachine === 1 ? 10 : 5, 80, { replicas }, FIRST_SEED, perMachine)
  const { row } = await ok(watcher.lab, 'key.history', { key: KEY })
  const view = watcher.lab.model.nodes.get(row!.owner)!.views?.[0]
  const at = watcher.ids.indexOf(row!.owner)
  const next = [...watcher.ids, ...watcher.ids].slice(at, at + 3)
  return { watcher, lab: watcher.lab, holders: view?.members.map(({ id }) => id) ?? next }
}

function crashInTurn(watcher: Watcher, nodes: readonly Id[], gapMs = 1000) {
  return watcher.play(async () => {
    for (const node of nodes) {
      await ok(watcher.lab, 'node.crash', { node })
      await watcher.lab.time.pass(gapMs)
    }
  })
}

const ORDERS = [
  [0, 1],
  [1, 0],
  [1, 2],
  [0, 1, 2],
  [1, 2, 0],
  [1, 0, 2]
]
const CASES = [
  [1, 1],
  [3, 1],
  [5, 1],
  [3, 3]
].flatMap(([copies = 0, places = 0]) =>
  ORDERS.map((order, i) => ({ copies, places, order, isFollowed: (i + copies + places) % 2 === 0 }))
)

test.each(CASES)(
  'with $copies copies and $places nodes per machine, holders $order crash (followed: $isFollowed)',
  async ({ copies, places, order, isFollowed }) => {
    const { watcher, lab, holders } = await ring(copies, places)
    if (isFollowed) await ok(lab, 'key.follow', { keys: [KEY] })
    await crashInTurn(
      watcher,
      order.map((i) => holders[i]!)
    )
    const { caption, narration } = watcher.frames.at(-1)!
    expect(narration.beat.kind).toBe('done')
    if (copies === 3 && order.length === 3) expect(caption).toMatch(/ lost\. All 3 copies were on nodes that crashed/)
    if (isFollowed && copies > 1) expect(caption).toMatch(new RegExp(`^${KEY}`))
    const crash = subjectsIn(eventsOf(lab)).find((one) => 'node' in one && one.node === narration.subject)
    const replay = await (crash === undefined ? latest(lab, 'crash') : read(lab, crash))
    expect(stepOf(replay, 'summary').why.split('. ')[0]).toBe(caption.split('. ')[0])
  }
)

test('after a crash of an owner and its successor, the survivor goes on without a majority, and says what that risks', async () => {
  const { watcher, holders } = await ring(3)
  const [owner, next, survivor] = holders.map(nodeLabel)
  await crashInTurn(watcher, holders.slice(0, 2))
  expect(watcher.transcript).not.toContain('A majority must agree')
  const { caption, closeUp } = watcher.frames.find(({ narration }) => narration.beat.kind === 'owner')!
  expect(caption).toMatch(
    new RegExp(`^${survivor} now owns .*, without a majority. ${owner} and ${next} are proven dead.* The risk is`)
  )
  expect(closeUp.range).toMatchObject({ agreement: 'no majority', tone: 'warn' })
  expect(watcher.frames.at(-1)?.caption).toContain('None was lost')
})

test('a node on the machine of a holder is shown, and said to be skipped', async () => {
  const watcher = await Watcher.start(4, 80, { replicas: 3 }, 1, 4)
  const { lab, ids } = watcher
  const around = (i: number) => lab.model.nodes.get(ids[i % ids.length]!)!
  const at = ids.findIndex((_, i) => around(i).keys > 0 && around(i + 1).machine === around(i + 2).machine)
  await crashInTurn(watcher, [ids[at]!])
  expect(watcher.frames.at(-1)?.roles).toContain('same machine')
  expect(watcher.transcript).toMatch(/is skipped: it is on the machine of/)
})

test('a dropped push, its timeout and its retry are in the narration and in the replay', async () => {
  const { watcher, lab, holders } = await ring(3)
  await watcher.play(async () => {
    await ok(lab, 'node.crash', { node: holders[0]! })
    await ok(lab, 'clock.decide', { flight: (await watcher.drawn('push')).flight, decision: 'drop' })
  })
  const { steps } = (await latest(lab, 'crash'))!
  const drops = steps.filter(({ id }) => /^(dropped|timeout|retry)-/.test(id)).map(({ what }) => what)
  expect(drops).toEqual(
    [/“push” .* is lost/, /“push” .* times out/, /tries again/].map((one) => expect.stringMatching(one))
  )
  for (const what of drops.slice(0, 2)) expect(watcher.transcript).toContain(what)
  expect(steps.at(-1)!.why).toBe(watcher.frames.at(-1)!.caption)
})

test('a vote is drawn and can be dropped, and a pause labels its other messages', async () => {
  const { watcher, lab, holders } = await ring(3)
  const narration = () => lab.model.clock.slow?.narration
  await watcher.play(async () => {
    void send(lab, 'node.crash', { node: holders[0]! })
    await ok(lab, 'clock.decide', { flight: (await watcher.drawn('accept')).flight, decision: 'drop' })
    await watcher.drawn('accept')
    await watcher.until(() => narration()?.drawn.length === 0)
    await lab.time.pass(30)
    await ok(lab, 'clock.slow', { paused: true })
    const drawn = lab.model.flights.filter(({ flight }) => narration()?.drawn.includes(flight))
    expect(drawn).toMatchObject([{ method: 'accept', isAnswer: true }])
    await ok(lab, 'clock.slow', { paused: false })
  })
  expect(watcher.transcript).toMatch(/holders vote[^]*“vote” .* is lost[^]*“vote” .* times out[^]*now owns/)
})
