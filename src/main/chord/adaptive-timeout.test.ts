import { describe, expect, test } from 'vitest'
import { AdaptiveTimeout } from './adaptive-timeout'

function after(...answers: number[]): number {
  const patience = new AdaptiveTimeout(300)
  for (const tookMs of answers) patience.answered(tookMs)
  return patience.timeoutMs
}

const times = (n: number, tookMs: number): number[] => Array.from({ length: n }, () => tookMs)

describe('the adaptive timeout', () => {
  test('is the minimum on an idle network, despite one slow reply', () => {
    expect(after(...times(100, 1))).toBe(300)
    expect(after(...times(100, 1), 250)).toBe(300)
  })

  test('stays ahead of the replies of a ring that gets busier', () => {
    // Replies that slow down gradually, as when a queue grows: each arrives within the previous timeout.
    const patience = new AdaptiveTimeout(300)
    for (let tookMs = 1; tookMs < 900; tookMs *= 1.05) {
      expect(patience.timeoutMs).toBeGreaterThan(tookMs)
      patience.answered(tookMs)
    }
    expect(patience.timeoutMs).toBeGreaterThan(900)
  })

  test('follows the first replies in a ring that was already busy', () => {
    expect(after(250)).toBeGreaterThan(700)
  })

  test('is longer before the first reply', () => {
    expect(after()).toBe(900)
  })

  test('soon returns to the minimum when replies are fast, and never exceeds ten times that', () => {
    expect(after(...times(50, 800))).toBeGreaterThan(800)
    expect(after(...times(50, 800), ...times(30, 1))).toBe(300)
    expect(after(...times(50, 60_000))).toBe(3000)
  })

  test('follows a change of the minimum', () => {
    const patience = new AdaptiveTimeout(300)
    patience.answered(1)
    patience.leastMs = 100
    expect(patience.timeoutMs).toBe(100)
  })
})
