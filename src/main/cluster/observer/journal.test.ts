import { expect, test } from 'vitest'
import type { HostBatch } from '../../host/protocol/batch'
import { Journal } from './journal'

const NOTHING = { nodes: [], removed: [], events: [], tasks: [], droppedPulses: 0, losses: {}, starting: null }

/** A journal whose batches are identified by their call counts. */
function journalOf(maxBytes?: number) {
  let nowMs = 0
  let rpcs = 0
  const batch = (): HostBatch => ({ ...NOTHING, atMs: nowMs, rpcs })
  const journal = new Journal({
    zeroMs: 5,
    whole: batch,
    now: () => nowMs,
    ...(maxBytes ? { maxBytes } : {})
  })
  const add = (): void => {
    rpcs++
    journal.add(batch())
  }
  const wait = (ms: number): void => void (nowMs += ms)
  const watch = (run = '', after = 0) => {
    const watching = journal.watch({ run, after }, () => undefined)
    /** The numbers of the available batches. A snapshot appears as `=`, with the number of batches missed before it. */
    const taken = (): string => {
      const message = []
      for (let next = watching.next(); next !== null; next = watching.next())
        message.push(next.whole ? `=${next.number}-${next.missed}` : `${next.number}`)
      return message.join(' ')
    }
    return { taken, end: () => watching.end() }
  }
  return { journal, add, wait, watch }
}

test('a new observer gets the full state, and then each batch once', () => {
  const { add, watch } = journalOf()
  add()
  const one = watch()
  expect(one.taken()).toBe('=1-0')
  add()
  add()
  const other = watch()
  expect([one.taken(), other.taken()]).toEqual(['2 3', '=3-0'])
  expect([one.taken(), other.taken()]).toEqual(['', ''])
})

test('replica changes are retained for a slow observer, however many there are', () => {
  const { journal, watch } = journalOf(100)
  const one = watch()
  one.taken()
  journal.add({ ...NOTHING, atMs: 0, rpcs: 0, copyNews: new Uint8Array(1_500_000) })
  expect(one.taken()).toBe('1 2 3')
})

test('a disconnected observer resumes where it stopped after 20 s, but gets the full state after 40 s', () => {
  const { journal, add, watch, wait } = journalOf()
  const first = watch()
  first.taken()
  add()
  first.taken()
  first.end()
  wait(20_000)
  add()
  add()
  const again = watch(journal.run, 1)
  expect(again.taken()).toBe('2 3')
  again.end()
  wait(40_000)
  add()
  expect(watch(journal.run, 3).taken()).toBe('=4-1')
})

test('a stalled observer learns how much it missed, and a number from another run is ignored', () => {
  const { journal, add, watch } = journalOf(700)
  const slow = watch()
  slow.taken()
  for (let i = 0; i < 20; i++) add()
  expect(slow.taken()).toBe('=20-20')
  add()
  expect(slow.taken()).toBe('21')
  expect(watch('another', 20).taken()).toBe('=21-0')
  expect(watch(journal.run, 400).taken()).toBe('=21-0')
})
