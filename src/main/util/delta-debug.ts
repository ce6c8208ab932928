/** Delta debugging (Zeller and Hildebrandt, 2002): which few of many things are enough to make something fail. */

/** A small part of `items` of which `fails` is still true: ever smaller parts are left out, as long as the rest fails. */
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
