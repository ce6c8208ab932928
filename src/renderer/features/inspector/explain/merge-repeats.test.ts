import { expect, it } from 'vitest'
import type { LabEvent } from '../../../../shared/model/events'
import { eventWords } from '../../../../shared/wording/events'
import { mergeRepeats } from './merge-repeats'

const gaveUp = (peer: string, node = 'aaaa'): LabEvent => ({ type: 'peer-dead', node, peer, evidence: 'timeout' })
const hung: LabEvent = { type: 'node-state', node: 'aaaa', address: '', before: 'running', after: 'hung' }

/** The rows for the events, which are one millisecond apart, each as its time and its text. */
function rowsOf(...events: LabEvent[]) {
  const steps = events.map((event, i) => {
    const recorded = { ...event, seq: i + 1, atMs: i }
    const { text, tone } = eventWords(recorded)
    return { atMs: i, tone, text, words: text, event: recorded }
  })
  return mergeRepeats(steps).map(({ atMs, words }) => [atMs, words])
}

it('lists a repeated verdict once, at its first moment and with its count', () => {
  const rounds = Array.from({ length: 150 }, () => [gaveUp('bbbb'), gaveUp('cccc')]).flat()
  expect(rowsOf(hung, ...rounds, gaveUp('bbbb', 'dddd'))).toEqual([
    [0, eventWords({ ...hung, seq: 1, atMs: 0 }).text],
    [1, 'aaaa gave up on bbbb: no answer in time · 150 times'],
    [2, 'aaaa gave up on cccc: no answer in time · 150 times'],
    [301, 'dddd gave up on bbbb: no answer in time']
  ])
})

it('lists a verdict again after any other step, and merges no other steps', () => {
  expect(rowsOf(gaveUp('bbbb'), hung, hung, gaveUp('bbbb')).map(([atMs]) => atMs)).toEqual([0, 1, 2, 3])
})
