import { describe, expect, it } from 'vitest'
import type { Fault } from '../../../shared/model/fault'
import { cellLetter, effectWords, endWords, faultsBetween, faultsOfNode, faultWords } from './faults'

const A = 'a'.repeat(40)
const B = 'b'.repeat(40)
const C = 'c'.repeat(40)
const drop: Fault = { kind: 'drop', from: A, to: null, percent: 20 }
const cut: Fault = { kind: 'cut', from: [A, B], to: [C] }
const slow: Fault = { kind: 'slow', nodes: [B], ms: 40 }

describe('a fault in words', () => {
  it('names its effect and its targets', () => {
    expect(faultWords(drop)).toBe('drop 20 % · aaaa → any')
    expect(faultWords(cut)).toBe('cut · aaaa bbbb → cccc')
    expect(faultWords(slow)).toBe('slow 40 ms per request · bbbb')
    expect(faultWords({ kind: 'hang', nodes: A })).toBe('hang · aaaa')
    expect(endWords([A, B, C, 'd'.repeat(40)])).toBe('4 nodes')
    expect(effectWords({ kind: 'delay', from: null, to: null, ms: 200, jitterMs: 50, distribution: 'normal' })).toBe(
      'delay 200 ms ± 50 ms'
    )
    expect(effectWords({ kind: 'clock', nodes: A, offsetMs: -1500, driftPpm: 0 })).toBe('clock −1.5 s')
  })

  it('is found by link and by node, and the most severe one gives the letter', () => {
    expect(faultsBetween([drop, cut, slow], A, C)).toEqual([drop, cut])
    expect(faultsBetween([drop, cut, slow], C, A)).toEqual([])
    expect(faultsBetween([drop], A, A)).toEqual([])
    expect(faultsOfNode([drop, cut, slow], B)).toEqual([slow])
    expect(cellLetter([drop, cut])).toBe('×')
    expect(cellLetter([])).toBe('')
  })
})
