/** Delta debugging (Zeller and Hildebrandt, 2002): shrinks a failing input to a small subset that still fails. */

/** Returns a small subset of `items` for which `fails` still holds, by removing ever smaller chunks. */
export async function smallest<T>(
  items: readonly T[],
  fails: (some: readonly T[]) => Promise<boolean>,
  maxRuns: number
): Promise<readonly T[]> {
  let best = items
  let runs = 0
  for (let parts = 2; best.length > 0 && runs < maxRuns;) {
    const size = Math.ceil(best.length / parts)
    let left: readonly T[] | null = null
    for (let from = 0; from < best.length && runs < maxRuns; from += size) {
      const some = [...best.slice(0, from), ...best.slice(from + size)]
      runs++
      if (!(await fails(some))) continue
      left = some
      break
    }
    if (left !== null) {
      best = left
      parts = Math.max(2, parts - 1)
    } else if (size === 1) break
    else parts = Math.min(best.length, parts * 2)
  }
  return best
}
