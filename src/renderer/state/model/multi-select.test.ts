import { describe, expect, it } from 'vitest'
import {
  between,
  choiceOf,
  clockwiseThrough,
  everyNth,
  longestRow,
  NO_CHOICE,
  ofArc,
  extended,
  toggled
} from './multi-select'

const IDS = ['10', '20', '30', '40', '50', '60', '70', '80']

describe('a choice of several nodes', () => {
  it('toggles nodes, counting the selected one', () => {
    expect(toggled(NO_CHOICE, '10', '30')).toEqual({ ids: ['10', '30'], selected: '30' })
    expect(toggled(choiceOf(['10', '30']), '30', '30')).toEqual({ ids: ['10'], selected: '10' })
    expect(toggled(NO_CHOICE, null, '30')).toEqual({ ids: ['30'], selected: '30' })
    expect(toggled(NO_CHOICE, '30', '30')).toEqual({ ids: [], selected: null })
  })

  it('is empty with fewer than two nodes', () => {
    expect(choiceOf(['10'])).toBe(NO_CHOICE)
    expect(choiceOf(['10', '10'])).toBe(NO_CHOICE)
    expect([...choiceOf(['10', '20'])]).toEqual(['10', '20'])
  })

  it('spans the list in either direction, and the ring clockwise', () => {
    expect(between(IDS, '30', '50')).toEqual(['30', '40', '50'])
    expect(between(IDS, '50', '30')).toEqual(['30', '40', '50'])
    expect(clockwiseThrough(IDS, '70', '20')).toEqual(['70', '80', '10', '20'])
    expect(clockwiseThrough(IDS, '30', '30')).toEqual(['30'])
    // The anchor node has since been removed.
    expect(between(IDS, '99', '50')).toEqual(['50'])
    expect(clockwiseThrough(IDS, '99', '50')).toEqual(['50'])
  })

  it('grows and shrinks at its end', () => {
    expect(extended(IDS, NO_CHOICE, '20', '30')).toEqual(['20', '30'])
    expect(extended(IDS, choiceOf(['20', '30']), '30', '40')).toEqual(['20', '30', '40'])
    expect(extended(IDS, choiceOf(['20', '30', '40']), '40', '30')).toEqual(['20', '30'])
  })

  it('takes every third node from a starting node', () => {
    expect(everyNth(IDS, 3)).toEqual(['10', '40', '70'])
    expect(everyNth(IDS, 3, '20')).toEqual(['20', '50', '80'])
    expect(everyNth(IDS, 4, '70')).toEqual(['30', '70'])
    expect(everyNth([], 3)).toEqual([])
  })

  it('takes an arc, open at its start', () => {
    expect(ofArc(IDS, '20', '40')).toEqual(['30', '40'])
    expect(ofArc(IDS, '70', '10')).toEqual(['10', '80'])
    expect(ofArc(IDS, '70', '70')).toEqual(IDS)
  })

  it('finds the longest run of neighbours, including across the top of the ring', () => {
    const running = IDS.map((id) => ({ id, state: 'running' as const }))
    expect(longestRow(running, new Set(['10', '30', '50']))).toBe(1)
    expect(longestRow(running, new Set(['80', '10', '20', '50']))).toBe(3)
    expect(longestRow(running, new Set(IDS))).toBe(8)
    expect(longestRow(running, NO_CHOICE)).toBe(0)
    expect(longestRow([], NO_CHOICE)).toBe(0)
  })

  it.each(['crashed', 'hung'] as const)('skips a %s node, whether it is chosen or not', (state) => {
    const nodes = IDS.map((id) => ({ id, state: id === '30' ? state : ('running' as const) }))
    expect(longestRow(nodes, new Set(['20', '40', '50']))).toBe(3)
    expect(longestRow(nodes, new Set(['20', '30', '40', '50']))).toBe(3)
  })
})
