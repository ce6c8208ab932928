/** A node that was cut off while its fellow holders stopped returns no old value, and the lab says what it waits for. */
import { afterEach, expect, test } from 'vitest'
import { inArc, nodeLabel, SPACE_160 } from '../../../shared/ring/ids'
import { hashId } from '../../rpc/wire/hash'
import type { Lab } from '../lab'
import { inlineLab, nodeOf, ok, send, settled, virtualLab, waitFor } from './testing'

const KEY = 'apple'
const SETTINGS = { replicas: 3, stabilizeIntervalMs: 200 }

let lab: Lab
afterEach(() => lab.close())

const put = (from: string, data: string) => ok(lab, 'key.put', { from, key: KEY, value: { encoding: 'utf8', data } })

/** Waits until three of these nodes serve the key, and returns them, the coordinator first. */
function holdersAmong(ids: readonly string[]): Promise<string[]> {
  return waitFor(lab, () => {
    const views = ids.flatMap((id) => nodeOf(lab, id).views ?? [])
    const view = views.find(({ start, end }) => inArc(start, hashId(SPACE_160, KEY), end))
    const holders = view?.members.map(({ id }) => id).filter((id) => ids.includes(id))
    expect([view?.state, holders?.length]).toEqual(['serving', 3])
    return holders as string[]
  })
}

/** Waits until every range that these nodes coordinate has three copies among them. */
function replicated(ids: readonly string[]): Promise<void> {
  return waitFor(lab, () => {
    for (const { predecessor, servedFrom, views = [] } of ids.map((id) => nodeOf(lab, id))) {
      expect([ids.includes(predecessor), servedFrom]).toEqual([true, predecessor])
      for (const { members } of views) expect(members.filter(({ id }) => ids.includes(id))).toHaveLength(3)
    }
  })
}

async function start(makeLab: typeof inlineLab): Promise<string[]> {
  lab = makeLab(SETTINGS)
  await ok(lab, 'lab.start', { count: 6 })
  await settled(lab, 6)
  const ids = [...lab.model.nodes.keys()].sort()
  await replicated(ids)
  return ids
}

test.each([
  ['sockets', inlineLab],
  ['virtual time', virtualLab]
])('on %s, a node that was cut off waits for the newer view instead of serving its own', async (_, makeLab) => {
  const ids = await start(makeLab)
  const [a, b, c] = (await holdersAmong(ids)) as [string, string, string]
  const rest = ids.filter((id) => ![a, b, c].includes(id))
  await put(a, 'red')
  const cut = async (others: string[]) => {
    const faults = [{ kind: 'cut', from: a, to: others } as const, { kind: 'cut', from: others, to: a } as const]
    return (await ok(lab, 'fault.set', { faults })).faults.map(({ fault }) => fault)
  }
  const [toHolders] = [await cut([b, c]), await cut(rest)]
  await replicated([b, c, ...rest])
  await ok(lab, 'node.crash', { node: b })
  await replicated([c, ...rest])
  await ok(lab, 'node.crash', { node: c })
  await replicated(rest)
  await put(rest[0] as string, 'yellow')

  await ok(lab, 'fault.clear', { faults: toHolders })
  await waitFor(lab, () =>
    expect(nodeOf(lab, a).waits).toContainEqual(expect.objectContaining({ reason: 'newer-view' }))
  )
  expect(await send(lab, 'key.get', { from: a, key: KEY })).toMatchObject({ ok: false })

  await ok(lab, 'fault.clear', {})
  const first = await waitFor(lab, () => ok(lab, 'key.get', { from: a, key: KEY }))
  expect(first.value?.data).toBe('yellow')
})

test('the health names the hung node that a range waits for, until that node is declared gone', async () => {
  const ids = await start(virtualLab)
  const [, b, c] = (await holdersAmong(ids)) as [string, string, string]
  await ok(lab, 'node.hang', { node: b })
  await ok(lab, 'node.crash', { node: c })
  await waitFor(lab, () =>
    expect(lab.model.state().health.sentence).toContain(`2 ranges not served · waiting for ${nodeLabel(b)}`)
  )
  expect(lab.model.state().health.unserved).toContain(`until ${nodeLabel(b)} at ${nodeOf(lab, b).address} answers`)

  await ok(lab, 'node.declareGone', { node: b, confirm: true })
  await waitFor(lab, () => expect(lab.model.state().health.unserved).toBeUndefined())
  await waitFor(lab, () => put(ids.find((id) => id !== b && id !== c) as string, 'green'))
})

test('the health names a silent node while the ring is ideal, until that node is declared gone', async () => {
  const [node = '', ...rest] = await start(virtualLab)
  const { address } = nodeOf(lab, node)
  await ok(lab, 'node.hang', { node })
  await replicated(rest)
  await waitFor(lab, () => expect(lab.model.health).toMatchObject({ level: 'ideal', silent: [{ id: node, address }] }))
  await ok(lab, 'node.declareGone', { node, confirm: true })
  await waitFor(lab, () => expect(lab.model.health.silent).toBeUndefined())
})

test('a node that a range waits for can be declared gone, although the lab sees it running', async () => {
  const ids = await start(virtualLab)
  const [, b, c] = (await holdersAmong(ids)) as [string, string, string]
  const rest = ids.filter((id) => id !== b)
  await ok(lab, 'fault.set', {
    faults: [
      { kind: 'cut', from: b, to: rest },
      { kind: 'cut', from: rest, to: b }
    ]
  })
  await ok(lab, 'node.crash', { node: c })
  await waitFor(lab, () => expect(lab.model.health.unserved).toContain('declare it gone'))
  await waitFor(lab, () => ok(lab, 'node.declareGone', { node: b, confirm: true }))
  await waitFor(lab, () => put(rest.find((id) => id !== c) as string, 'green'))
})
