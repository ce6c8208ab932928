/** Numbers and times as sentences say them. */

/** `1 node`, `16 nodes`, `100,000 keys`, `2 copies`. */
export function plural(count: number, noun: string, nouns = `${noun}s`): string {
  return `${count.toLocaleString('en-US')} ${count === 1 ? noun : nouns}`
}

/** One decimal and a space: `0.8 s`. */
export function seconds(ms: number): string {
  return `${(Math.max(0, ms) / 1000).toFixed(1)} s`
}

/** `0.21 ms`, `36 ms`, `1.2 s`. */
export function shortTime(ms: number): string {
  if (ms >= 1000) return seconds(ms)
  return `${ms < 10 ? ms.toFixed(2) : Math.round(ms)} ms`
}
