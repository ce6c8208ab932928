import { expect, it } from 'vitest'
import type { LabEvent, Recorded } from '../../../shared/events'
import type { LookupView, NodeState } from '../../../shared/model'
import { suitsViewer } from '../../state/viewer'
import { newSubject } from './follow'

const user = (action: string): LabEvent => ({ type: 'user', action, text: '', nodes: [] })
const node = (after: NodeState): LabEvent => ({ type: 'node-state', node: 'a1', address: '', before: null, after })
const get = (atMs: number): LabEvent => ({ type: 'lookup', lookup: { atMs } as LookupView })

function followed(afterSeq: number, ...events: LabEvent[]): string | undefined {
  const recorded = events.map((event, i): Recorded => ({ ...event, seq: i + 1, atMs: i }))
  return newSubject(recorded, afterSeq, false)?.kind
}

it('follows a crash, also one that no command caused, but only once', () => {
  expect(followed(0, node('crashed'))).toBe('crash')
  expect(followed(1, node('crashed'), user('clock.set'))).toBeUndefined()
})

it('follows a join whose first event it has already seen, but not the start of a ring', () => {
  expect(followed(2, user('node.add'), node('starting'), node('joining'))).toBe('join')
  expect(followed(0, user('lab.start'), node('starting'), node('joining'))).toBeUndefined()
})

it("follows a single request, but not a program's stream of them", () => {
  expect(followed(0, get(0))).toBe('request')
  expect(followed(1, get(0), get(5000))).toBe('request')
  expect(followed(1, get(0), get(100))).toBeUndefined()
  expect(followed(0, node('crashed'), get(0))).toBe('crash')
})

it('offers viewers no command that is not listed', () => {
  const ids = ['view.theme', 'time.back', 'view.settings', 'time.fork', 'file.svg', 'node.crash', 'added.tomorrow']
  expect(ids.filter(suitsViewer)).toEqual(['view.theme', 'time.back'])
})
