import { describe, expect, it } from 'vitest'
import type { NodeState, RangeView } from '../../../shared/model/types'
import { unwritableArcs, writersOf } from './writers'

const view = (start: string, end: string, change: Partial<RangeView> = {}): RangeView => ({
  start,
  end,
  epoch: 1,
  members: [{ id: end, life: 'a' }],
  state: 'serving',
  ...change
})

const node = (id: string, views: RangeView[], state: NodeState = 'running') => ({ id, views, state })

describe('the writer of a range', () => {
  it('is the coordinator of each view, all around', () => {
    expect(writersOf([node('4', [view('c', '4')]), node('8', [view('4', '8')]), node('c', [view('8', 'c')])])).toEqual([
      { start: 'c', end: '4', writer: '4' },
      { start: '4', end: '8', writer: '8' },
      { start: '8', end: 'c', writer: 'c' }
    ])
  })

  it('is one node for the whole circle', () => {
    expect(writersOf([node('4', [view('4', '4')])])).toEqual([{ start: '4', end: '4', writer: '4' }])
  })

  it('is null where too few members answer, and follows the newer of two overlapping views', () => {
    const old = node('8', [view('4', '8', { state: 'unreachable' })])
    const alone = node('c', [view('8', '4')])
    expect(writersOf([old, alone])).toContainEqual({ start: '4', end: '8', writer: null })
    const next = node('c', [view('8', '4'), view('4', '8', { epoch: 2, members: [{ id: 'c', life: 'a' }] })])
    expect(unwritableArcs([old, alone])).toEqual([{ start: '4', end: '8', writer: null }])
    expect(unwritableArcs([old, next])).toEqual([])
    expect(writersOf([old, next])).toContainEqual({ start: '4', end: '8', writer: 'c' })
  })

  it('is null where the only reporting node is gone, and unknown without replication', () => {
    const gone = node('4', [view('8', '4')], 'crashed')
    expect(writersOf([gone, node('8', [view('4', '8')])])).toEqual([
      { start: '8', end: '4', writer: null },
      { start: '4', end: '8', writer: '8' }
    ])
    expect(writersOf([{ id: '4', state: 'running' }])).toEqual([])
  })
})
