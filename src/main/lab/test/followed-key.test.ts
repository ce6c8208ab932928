/** The key that the window follows, in narrations and in their replays. */
import { expect, test } from 'vitest'
import { inArc, nodeLabel, SPACE_160, toId, turnOf } from '../../../shared/ring/ids'
import { PAPER_RING } from '../../../shared/ring/paper-ring'
import { hasSpaceAfter } from '../../../shared/ring/spacing'
import { hashId } from '../../rpc/wire/hash'
import { Watcher } from './oracle/watcher'
import { ok, refusal, send } from './testing'
import { latest, ringAtRest, stepOf } from './walkthrough-oracle'

const KEY = 'watermelon'
const VALUE = { encoding: 'utf8', data: 'green' } as const

/** A ring that follows `KEY`, and its nodes from the key's owner on. */
async function following({ isStored = true } = {}) {
  const watcher = await Watcher.start(10, 80)
  const { lab, ids } = watcher
  const [{ id }] = (await ok(lab, 'key.follow', { keys: [KEY] })).followed as [{ key: string; id: string }]
  if (isStored) await ok(lab, 'key.put', { key: KEY, value: VALUE })
  await lab.time.pass(500)
  const at = Math.max(
    0,
    ids.findIndex((node) => node >= id)
  )
  return {
    watcher,
    lab,
    id,
    nodes: [...ids, ...ids].slice(at, at + ids.length) as [string, string, string, ...string[]]
  }
}

const firstChips = ({ frames }: Watcher) =>
  new Set(frames.flatMap(({ closeUp }) => closeUp.columns.flatMap(({ chips }) => chips[0]?.text ?? [])))
const justAfter = (id: string) => (BigInt(`0x${id}`) + 2n ** 152n).toString(16).padStart(40, '0')

test('the followed keys are in the state until they are replaced or the ring is', async () => {
  const { lab, id } = await following({ isStored: false })
  expect(lab.model.state().followed).toEqual([{ key: KEY, id }])
  expect((await refusal(lab, 'key.follow', { keys: ['a', ''] })).message).toMatch(/empty/)
  expect((await ok(lab, 'record.moment', { atMs: lab.model.atMs() })).state.followed).toEqual([{ key: KEY, id }])
  await ok(lab, 'lab.reset', { confirm: true })
  expect(lab.model.state().followed).toBeUndefined()
})

test.each([
  ['crash', 0],
  ['crash', 2],
  ['leave', 0],
  ['leave', 1],
  ['hang', 1]
] as const)('a %s of holder %i follows the key, live and in the replay', async (kind, index) => {
  const { watcher, lab, nodes } = await following()
  const { seconds } = await watcher.play(() => void send(lab, `node.${kind}`, { node: nodes[index] }))
  expect(seconds).toBeLessThan(25)
  expect(firstChips(watcher)).toEqual(new Set([KEY]))
  const holders = nodes
    .slice(0, 4)
    .filter((node) => node !== nodes[index])
    .map(nodeLabel)
  expect(watcher.transcript).toMatch(new RegExp(`copies ${KEY} and \\d+ other keys to ${holders[2]}`))
  const last = watcher.frames.at(-1)!.caption
  expect(last).toMatch(new RegExp(`^${KEY} and \\d+ other keys are on ${holders[0]}, ${holders[1]} and ${holders[2]}`))
  const replay = (await latest(lab, kind))!
  expect(replay.steps[0]!.scene.closeUp!.columns[1]!.chips[0]).toMatchObject({ text: KEY, isFollowed: true })
  expect(stepOf(replay, 'summary').why).toBe(last)
})

test('a join is narrated for the key if the new node takes it or replicates it, and else says where it stays', async () => {
  const { watcher, lab, id, nodes } = await following()
  const join = async (at: string) => {
    await watcher.play(() => void send(lab, 'node.add', { id: at }))
    await lab.time.pass(4000)
    return watcher.transcript
  }
  expect(await join(justAfter(nodes[5]!))).toContain(
    `${KEY} is outside the range, and stays with ${nodeLabel(nodes[0])}`
  )
  const replica = justAfter(nodes[0])
  expect(await join(replica)).toMatch(
    new RegExp(`among the holders of ${KEY}[^]*copies ${KEY} .* to ${nodeLabel(replica)}`)
  )
  expect(watcher.frames.at(-1)?.roles).toBe('|owner|new replica|replica|spare copy')
  expect(stepOf((await latest(lab, 'join'))!, 'replicate').what).toContain(KEY)
  expect(await join(id)).toMatch(new RegExp(`It will take over ${KEY}[^]*${nodeLabel(id)} now owns ${KEY}`))
})

test('a partition follows the key if it divides its holders', async () => {
  const { watcher, lab, nodes } = await following()
  await watcher.play(() => ok(lab, 'fault.preset', { preset: 'split-brain', nodes: nodes.slice(2, 6) }))
  expect(firstChips(watcher)).toEqual(new Set([KEY]))
  expect(watcher.frames[0]?.caption).toContain(`only that side can serve ${KEY}`)
  expect(watcher.frames.at(-1)?.roles).toMatch(/^\|owner\|replica\|cut off/)
})

test('a key that is put during a narration joins it', async () => {
  const { watcher, lab, nodes } = await following({ isStored: false })
  await ok(lab, 'key.follow', { keys: [] })
  await watcher.play(async () => {
    void send(lab, 'node.leave', { node: nodes[0] })
    await lab.time.pass(500)
    await ok(lab, 'key.follow', { keys: [KEY] })
    await ok(lab, 'key.put', { key: KEY, value: VALUE, from: nodes[0] })
  })
  expect(watcher.frames[0]?.caption).not.toContain(KEY)
  expect(watcher.frames.at(-1)?.caption).toMatch(new RegExp(`^${KEY} and \\d+ other keys are on`))
})

test('on the paper’s ring, the followed key has its name and its number', async () => {
  const { bits, ids } = PAPER_RING
  const { lab } = await ringAtRest([...ids], { bits })
  await ok(lab, 'key.put', { key: 'willow', value: VALUE })
  await ok(lab, 'key.follow', { keys: ['willow'] })
  await lab.time.pass(500)
  await ok(lab, 'node.crash', { node: 'N56' })
  expect(stepOf((await latest(lab, 'crash'))!, 'take-over').what).toMatch(/^N1 now owns willow \(K54\) and/)
})

test.each([
  ['far', 0.2],
  ['close', 0.01],
  ['very close', 0.004],
  ['too close', 0.001]
])('Add node takes a followed key that is %s to its owner if a node fits between them', async (_, share) => {
  const key = hashId(SPACE_160, KEY)
  const at = (turns: number) => toId(SPACE_160, BigInt(`0x${key}`) + BigInt(Math.round(turns * 2 ** 32)) * 2n ** 128n)
  const { lab, nodes } = await ringAtRest([share, 0.4, 0.6, 0.98].map(at))
  await ok(lab, 'key.follow', { keys: [KEY] })
  const { node } = await ok(lab, 'node.add', { mostKeys: true })
  const fits = share > 0.001
  expect([inArc(node.predecessor, key, node.id), hasSpaceAfter(SPACE_160, key, nodes)]).toEqual([fits, fits])
  const gaps = nodes.map((other) => Math.abs(turnOf(SPACE_160, other) - turnOf(SPACE_160, node.id)))
  expect(Math.min(...gaps)).toBeGreaterThan(Math.min(1 / 40, share / 2))
})
