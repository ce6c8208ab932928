/** Hand-offs between lab nodes and scripted custom nodes whose replies are late or lost. */
import { expect, onTestFinished, test } from 'vitest'
import type { StoredRecord } from '../../src/main/chord/messages'
import { eighthsAfter, recordIn, ScriptedRing } from '../../src/main/interop/conformance/test/scripted-ring'
import { inlineLab, Listener, ok, settled } from '../../src/main/lab/test/testing'
import type { NodeRef } from '../../src/shared/model/types'

const consistency = 'quorum'

/** A lab of one node. Positions are in eighths of the circle after that node. */
async function start() {
  const lab = inlineLab()
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 1 })
  const first = (await settled(lab, 1)).nodes[0] as NodeRef
  const ring = new ScriptedRing()
  const listener = new Listener(lab)
  const events = () => listener.batches.flatMap((batch) => batch.events)
  const at = (eighths: number) => eighthsAfter(first.id, eighths)
  const servedFrom = async (node: NodeRef) => (await ring.call(node, 'neighbours', {})).servedFrom
  return {
    lab,
    first,
    ring,
    at,
    servedFrom,
    arc: (from: number, to: number) => ({ start: at(from), end: at(to) }),
    /** Adds a custom node before the first node, and waits until that has handed off its range. */
    async addCustom(eighths: number) {
      const custom = await ring.add(at(eighths))
      await custom.notify(first)
      await expect.poll(() => servedFrom(first)).toBe(custom.id)
      return custom
    },
    /** Resolves once the node has notified its custom successor. The command would also wait for the range. */
    async addLabNode(eighths: number): Promise<NodeRef> {
      const id = at(eighths)
      ok(lab, 'node.add', { id }).catch(() => {})
      await expect.poll(() => ring.from(id)[0]?.id).toBe(id)
      return ring.from(id)[0] as NodeRef
    },
    /** The value that this node itself serves; null if it has none, or else the kind of its reply. */
    async read(node: NodeRef, { key, keyId }: StoredRecord) {
      const reply = await ring.call(node, 'read', { key, keyId, consistency })
      return reply.kind === 'found' ? reply.record && Buffer.from(reply.record.value).toString() : reply.kind
    },
    events,
    views: () => events().filter((event) => event.type === 'view-changed')
  }
}

test.each(['before', 'after'])(
  'a lab node keeps records that their recipient returns before its reply, with the last call %s that reply',
  async (when) => {
    const { first, at, arc, addCustom, events, read, servedFrom } = await start()
    const [passedOn, record] = [recordIn(arc(0, 1), 'passed on'), recordIn(arc(1, 2), 'kept')]
    // A node joins while its predecessor leaves, so the lab node gets a range that it must pass on.
    const leaver = await addCustom(2)
    await leaver.send(first, arc(0, 2), [passedOn, record])
    const recipient = await addCustom(4)
    const gate = recipient.holdLastReplies()
    await leaver.finish(first, arc(0, 2))
    leaver.stop()
    await gate.reached

    // The recipient returns all but the first eighth. The lab node drops that when the reply arrives.
    await recipient.send(first, arc(1, 4), [record])
    if (when === 'before') await recipient.finish(first, arc(1, 4))
    gate.open()
    await expect.poll(events).toContainEqual(expect.objectContaining({ type: 'record-dropped', key: passedOn.key }))
    if (when === 'after') await recipient.finish(first, arc(1, 4))
    recipient.stop()

    await expect.poll(() => servedFrom(first)).toBe(at(0))
    expect(await read(first, record)).toBe('kept')
  }
)

test('a lab node that serves the end of a range accepts its start', async () => {
  const { arc, addCustom, addLabNode, read, views } = await start()
  const giver = await addCustom(4)
  const node = await addLabNode(3)
  await giver.give(node, arc(2, 3), [])

  const records = [recordIn(arc(0, 2), 'start'), recordIn(arc(2, 3), 'end')]
  await giver.give(node, arc(0, 3), records)
  giver.servedFrom = node.id

  expect(await Promise.all(records.map((record) => read(node, record)))).toEqual(['start', 'end'])
  expect(views().filter(({ lossy }) => lossy)).toEqual([])
})

test('a lab node that serves the end of a range accepts a start that custom nodes passed among themselves', async () => {
  const { at, arc, addCustom, addLabNode, read, servedFrom } = await start()
  const leaver = await addCustom(2)
  const giver = await addCustom(4)
  const node = await addLabNode(3)
  await giver.give(node, arc(2, 3), [])
  giver.servedFrom = at(0)
  leaver.stop()

  const record = recordIn(arc(0, 2), 'start')
  await giver.give(node, arc(0, 3), [record])
  giver.servedFrom = node.id

  await expect.poll(() => servedFrom(node)).toBe(at(0))
  expect(await read(node, record)).toBe('start')
})

test('a repeated hand-off starts no second view of a part that has moved on', async () => {
  const { lab, ring, at, arc, addCustom, addLabNode, read, servedFrom, views } = await start()
  const giver = await addCustom(4)
  const node = await addLabNode(3)
  const record = recordIn(arc(0, 2), 'old')
  await giver.give(node, arc(0, 3), [record])
  const joiner = (await ok(lab, 'node.add', { id: at(2) })).node
  await expect.poll(() => read(joiner, record)).toBe('old')
  await ring.call(joiner, 'put', { key: record.key, value: Buffer.from('new'), ttlMs: 0, consistency })

  await giver.give(node, arc(0, 3), [record])
  giver.servedFrom = node.id

  expect(await servedFrom(node)).toBe(joiner.id)
  expect([await read(node, record), await read(joiner, record)]).toEqual(['moved', 'new'])
  expect(
    views()
      .filter(({ end }) => end === joiner.id)
      .map((view) => view.node)
  ).not.toContain(node.id)
})
