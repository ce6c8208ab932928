import { describe, expect, test } from 'vitest'
import { AdaptiveTimeout } from './adaptive-timeout'

function after(...answers: number[]): number {
  const timeout = new AdaptiveTimeout(300)
  for (const tookMs of answers) timeout.answered(tookMs)
  return timeout.timeoutMs
}

const times = (n: number, tookMs: number): number[] => Array.from({ length: n }, () => tookMs)

describe('the adaptive timeout', () => {
  test('is the minimum on an idle network, despite one slow reply', () => {
    expect(after(...times(100, 1))).toBe(300)
    expect(after(...times(100, 1), 250)).toBe(300)
  })

  test('stays ahead of the replies of a ring that gets busier', () => {
    // Replies that slow down gradually, as when a queue grows: each arrives within the previous timeout.
    const timeout = new AdaptiveTimeout(300)
    for (let tookMs = 1; tookMs < 900; tookMs *= 1.05) {
      expect(timeout.timeoutMs).toBeGreaterThan(tookMs)
      timeout.answered(tookMs)
    }
    expect(timeout.timeoutMs).toBeGreaterThan(900)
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
    const timeout = new AdaptiveTimeout(300)
    timeout.answered(1)
    timeout.leastMs = 100
    expect(timeout.timeoutMs).toBe(100)
  })
})
