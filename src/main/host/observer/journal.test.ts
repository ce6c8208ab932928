import { expect, test } from 'vitest'
import type { HostBatch } from '../protocol'
import { Journal } from './journal'

const NOTHING = { nodes: [], removed: [], events: [], tasks: [], droppedPulses: 0, losses: {}, starting: null }

/** A journal whose batches are told apart by their number of calls. */
function journalOf(keptBytes?: number) {
  let nowMs = 0
  let rpcs = 0
  const batch = (): HostBatch => ({ ...NOTHING, atMs: nowMs, rpcs })
  const journal = new Journal({
    zeroMs: 5,
    whole: batch,
    now: () => nowMs,
    ...(keptBytes ? { maxBytes: keptBytes } : {})
  })
  const add = (): void => {
    rpcs++
    journal.add(batch())
  }
  const wait = (ms: number): void => void (nowMs += ms)
  const watch = (run = '', after = 0) => {
    const watching = journal.watch({ run, after }, () => undefined)
    /** Numbers of what there is to take; a whole one as `=`, with what was missed before it. */
    const taken = (): string => {
      const told = []
      for (let next = watching.next(); next !== null; next = watching.next())
        told.push(next.whole ? `=${next.number}-${next.missed}` : `${next.number}`)
      return told.join(' ')
    }
    return { taken, end: () => watching.end() }
  }
  return { journal, add, wait, watch }
}

test('whoever comes is told how everything is, and then each batch once', () => {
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

test('changes of copies are kept for a slow observer, however many they are', () => {
  const { journal, watch } = journalOf(100)
  const one = watch()
  one.taken()
  journal.add({ ...NOTHING, atMs: 0, rpcs: 0, copyNews: new Uint8Array(1_500_000) })
  expect(one.taken()).toBe('1 2 3')
})

test('after a cut the stream goes on where it was, for half a minute', () => {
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

test('one that does not read is told what it missed, and a number of another run counts for nothing', () => {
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
