/** The quantile `share` (0 to 1) of values in ascending order; null if there are none. */
export function quantile(sorted: ArrayLike<number>, share: number): number | null {
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? null
}
