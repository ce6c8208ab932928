/** Splits plain data into pieces: copying or reading 100,000 records at once would block the thread. */

/** Shorter lists are not split off. */
const MANY = 64
/** The weight at which a piece ends. Copying it takes a few ms. */
const PIECE_WEIGHT = 256 * 1024
/** Longer strings are cut into slices of this length. */
const SLICE_CHARS = 512 * 1024
/** How deep to search for lists. */
const MAX_DEPTH = 4

/** Some items of the list at a path, or slices of the string there. */
export interface Piece {
  at: string[]
  items: unknown[]
}

/** Splits the long lists and strings off `whole` as pieces. Returns null if it has none. */
export function inPieces<T>(whole: T): { rest: T; pieces: Iterable<Piece> } | null {
  const lists: { at: string[]; list: readonly unknown[] }[] = []
  const without = (value: unknown, at: string[]): unknown => {
    if (Array.isArray(value)) {
      if (value.length < MANY) return value
      lists.push({ at, list: value })
      return []
    }
    if (typeof value === 'string' && value.length > SLICE_CHARS) {
      lists.push({ at, list: slicesOf(value) })
      return ''
    }
    if (at.length === MAX_DEPTH || typeof value !== 'object' || value === null || ArrayBuffer.isView(value))
      return value
    let copy: Record<string, unknown> | null = null
    for (const [name, one] of Object.entries(value)) {
      const rest = without(one, [...at, name])
      if (rest !== one) (copy ??= { ...value })[name] = rest
    }
    return copy ?? value
  }
  const rest = without(whole, []) as T
  return lists.length === 0 ? null : { rest, pieces: piecesOf(lists) }
}

function slicesOf(text: string): string[] {
  const count = Math.ceil(text.length / SLICE_CHARS)
  return Array.from({ length: count }, (_, i) => text.slice(i * SLICE_CHARS, (i + 1) * SLICE_CHARS))
}

function* piecesOf(lists: readonly { at: string[]; list: readonly unknown[] }[]): Generator<Piece> {
  for (const { at, list } of lists) {
    let [from, weight] = [0, 0]
    for (let i = 0; i < list.length; i++) {
      weight += weightOf(list[i])
      if (weight < PIECE_WEIGHT && i < list.length - 1) continue
      yield { at, items: list.slice(from, i + 1) }
      ;[from, weight] = [i + 1, 0]
    }
  }
}

/** Estimates the cost of copying a value. A separate value costs as much as many contiguous bytes. */
function weightOf(value: unknown): number {
  if (typeof value === 'string') return 16 + value.length / 8
  if (typeof value !== 'object' || value === null) return 16
  if (ArrayBuffer.isView(value)) return 16 + value.byteLength / 8
  return Object.values(value).reduce((sum: number, one) => sum + weightOf(one), 16)
}

/** Adds a piece back to `rest`. Pieces must be added in order. */
export function addPiece(rest: unknown, { at, items }: Piece): void {
  const name = at.at(-1) as string
  let parent = rest as Record<string, unknown>
  for (const step of at.slice(0, -1)) parent = parent[step] as Record<string, unknown>
  const list = parent[name]
  if (typeof list === 'string') parent[name] = list + items.join('')
  else for (const item of items) (list as unknown[]).push(item)
}
