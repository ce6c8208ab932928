/** Formats numbers and durations for use in sentences. */

// Building a format for each number would dominate the cost of a busy screen.
const THOUSANDS = new Intl.NumberFormat('en-US')

/** A whole number with thousands separators: `12,400`. */
export const count = (value: number): string => THOUSANDS.format(Math.round(value))

/** `1 node`, `16 nodes`, `100,000 keys`, `2 copies`. */
export function plural(n: number, noun: string, nouns = `${noun}s`): string {
  return `${count(n)} ${n === 1 ? noun : nouns}`
}

/** A message with the number of its occurrences, if it was repeated: `no answer · 3 times`. */
export const withRepeats = (text: string, times: number): string =>
  times === 1 ? text : `${text} · ${count(times)} times`

/** The text with its first letter in upper case. */
export const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1)

/** One decimal and a space: `0.8 s`. */
export function seconds(ms: number): string {
  return `${(Math.max(0, ms) / 1000).toFixed(1)} s`
}

/** `0.21 ms`, `36 ms`, `1.2 s`. */
export function shortTime(ms: number): string {
  if (ms >= 1000) return seconds(ms)
  return `${ms < 10 ? ms.toFixed(2) : Math.round(ms)} ms`
}

/** Seconds to a tenth of a millisecond, which tells consecutive requests apart: `10.4123 s`. */
export const preciseSeconds = (ms: number): string => `${(ms / 1000).toFixed(4)} s`

/** "0.21 ms"; in seconds from 10 s up. */
export const millis = (ms: number): string =>
  ms >= 10_000 ? seconds(ms) : `${ms >= 100 ? ms.toFixed(0) : ms.toFixed(2)} ms`
