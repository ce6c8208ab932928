/** The rules for late replies and takeovers in docs/run/custom-nodes.md, which every example must follow. */
import { expect, it } from 'vitest'
import { ChordError } from '../../src/main/chord/errors'
import type { StoredRecord } from '../../src/main/chord/messages'
import { CEILING_LEAD_MS } from '../../src/main/chord/replication/view'
import {
  eighthsAfter,
  recordIn,
  type ScriptedNode,
  ScriptedRing
} from '../../src/main/interop/conformance/test/scripted-ring'

/** Starts the example with a contact. `leave` resolves when its process has ended. */
type Start = (contact: string) => Promise<{ address: string; leave(): Promise<unknown> }>

const consistency = 'quorum'

/**
 * Lets the example join between two scripted nodes. Positions are in eighths of the circle after it: the successor is
 * at 1, and the predecessor at 6. The successor still has the example's range.
 */
async function joined(start: Start) {
  const ring = new ScriptedRing()
  const [successor, predecessor] = [await ring.start(), await ring.start()]
  const { address, leave } = await start(successor.address)
  const { node } = await ring.call({ id: '', address }, 'ping', {})
  const at = (eighths: number) => eighthsAfter(node.id, eighths)
  const arc = (from: number, to: number) => ({ start: at(from), end: at(to) })
  predecessor.enter(at(6))
  successor.enter(at(1)).servedFrom = at(6)
  await expect.poll(() => ring.from(node.id)[0]).toEqual(node)
  const servedFrom = async () => (await ring.call(node, 'neighbours', {})).servedFrom
  return {
    ...{ ring, node, successor, predecessor, at, arc, leave, servedFrom },
    async getRange(...records: StoredRecord[]): Promise<void> {
      await successor.give(node, arc(6, 8), records)
      successor.servedFrom = node.id
    },
    /** Resolves once the example has acted on `count` further reports of its successor. */
    async rounds(count: number): Promise<void> {
      const { reports } = successor
      await expect.poll(() => successor.reports).toBeGreaterThan(reports + count)
    },
    /** The value that the example serves; null if it has none, or else the kind of its reply. */
    async read({ key, keyId }: StoredRecord) {
      const reply = await ring.call(node, 'read', { key, keyId, consistency })
      return reply.kind === 'found' ? reply.record && Buffer.from(reply.record.value).toString() : reply.kind
    }
  }
}

type Joined = Awaited<ReturnType<typeof joined>>

/** The two ways to take over a range that is still on its way. Each returns the example's predecessor afterwards. */
const TAKEOVERS = {
  async 'from a predecessor that has gone'({ ring, node, at, predecessor, getRange, servedFrom }: Joined) {
    await getRange()
    const next = await ring.add(at(4))
    predecessor.stop()
    await expect.poll(() => next.notify(node).then(servedFrom)).toBe(next.id)
    return { before: next, end: predecessor.id }
  },
  async 'because its successor has nothing for it'({ node, successor, predecessor, servedFrom }: Joined) {
    successor.servedFrom = node.id
    await expect.poll(servedFrom).toBe(predecessor.id)
    return { before: predecessor, end: node.id }
  }
} satisfies Record<string, (example: Joined) => Promise<{ before: ScriptedNode; end: string }>>

function answerWhileLeaving(): never {
  throw new ChordError('unavailable', 'a range is on its way from here')
}

/** Declares the tests for one example. */
export function followsHandOffRules(start: Start): void {
  it.each(['before', 'after'])(
    'keeps records that their recipient returns before its reply, with the last call %s that reply',
    async (when) => {
      const { ring, node, at, arc, getRange, read, rounds, servedFrom } = await joined(start)
      const record = recordIn(arc(6, 7), 'kept')
      await getRange(record)
      const recipient = await ring.add(at(7))
      const gate = recipient.holdLastReplies()
      await recipient.notify(node)
      await gate.reached

      await recipient.send(node, arc(6, 7), [record])
      if (when === 'after') {
        gate.open()
        await expect.poll(servedFrom).toBe(recipient.id)
      }
      recipient.beforeLastReply = answerWhileLeaving
      await recipient.finish(node, arc(6, 7))
      gate.open()
      await rounds(1)
      recipient.stop()

      await expect.poll(() => read(record)).not.toBe('moved')
      expect(await read(record)).toBe('kept')
    }
  )

  for (const [why, takeOver] of Object.entries(TAKEOVERS)) {
    it(`accepts the rest of a range of which it took over a part ${why}`, async () => {
      const example = await joined(start)
      const { node, successor, at, arc, rounds } = example
      const { before, end } = await takeOver(example)
      const record = recordIn(arc(2, 3), 'rest')

      await successor.give(node, { start: at(2), end }, [record])
      await rounds(2)

      expect(before.records.get(record.key)?.version).toEqual(record.version)
      expect(before.servedFrom).toBe(at(2))
    })

    it(`outranks the old owner's versions after it took over a range ${why}`, async () => {
      const example = await joined(start)
      const { ring, node, successor, read } = example
      const aheadMs = Date.now() + CEILING_LEAD_MS - 1
      const { before, end } = await takeOver(example)
      const range = { start: before.id, end }
      const old = recordIn(range, 'old', aheadMs)

      await ring.call(node, 'put', { key: old.key, value: Buffer.from('new'), ttlMs: 0, consistency })
      await successor.give(node, range, [old])

      expect(await read(old)).toBe('new')
    })
  }

  it('keeps a range that its giver still reports for want of the reply', async () => {
    const { node, successor, arc, leave, read, rounds } = await joined(start)
    const record = recordIn(arc(6, 8), 'kept')
    await successor.give(node, arc(6, 8), [record])

    await rounds(3)

    expect(await read(record)).toBe('kept')
    await leave()
    expect([...successor.records.keys()]).toEqual([record.key])
  })

  it('stops serving a range that its giver reports again later', async () => {
    const { successor, at, getRange, rounds, servedFrom } = await joined(start)
    await getRange()
    await rounds(1)

    successor.servedFrom = at(6)

    await expect.poll(servedFrom).toBeNull()
  })

  it('lets a predecessor leave that missed the reply to its last call', async () => {
    const { node, predecessor, arc, getRange, read } = await joined(start)
    const record = recordIn(arc(4, 6), 'kept')
    await getRange()
    const offered = Promise.withResolvers<void>()
    predecessor.beforeLastReply = () => {
      offered.resolve()
      answerWhileLeaving()
    }
    await predecessor.give(node, arc(4, 6), [record])
    await offered.promise

    await predecessor.give(node, arc(4, 6), [record])
    predecessor.stop()

    await expect.poll(() => read(record)).toBe('kept')
  })

  it('does not serve a part that has moved on again when a hand-off is repeated', async () => {
    const { ring, node, at, arc, getRange, read, servedFrom } = await joined(start)
    const record = recordIn(arc(6, 7), 'old')
    await getRange(record)
    const joiner = await ring.add(at(7))
    await joiner.notify(node)
    await expect.poll(servedFrom).toBe(joiner.id)
    // A second hand-off must not hide the fault.
    joiner.holdLastReplies()

    await getRange(record)

    expect([await servedFrom(), await read(record)]).toEqual([joiner.id, 'moved'])
  })
}
