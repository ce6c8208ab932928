/** The lasso: a closed line drawn on the stage that selects the nodes inside it. */
import { CLICK_DISTANCE_PX } from '../ui/clicks'
import { createStore, useStore } from '../ui/store'
import type { PlacedRing } from '../picture/figure/ring-model'
import { distanceBetween, type Point, px } from '../picture/geometry/polar'
import type { Id } from '../../shared/ring/ids'

interface Lasso {
  /** The next drag draws a lasso even without Shift. */
  armed: boolean
  /** The line so far; null when not drawing. */
  line: readonly Point[] | null
}

const lasso = createStore<Lasso>({ armed: false, line: null })

/** Points closer than this to the previous one are skipped, px. */
const STEP = 4

/** Arms or disarms the lasso for the next drag. */
export const armLasso = (armed: boolean): void =>
  lasso.update((state) => (state.armed === armed ? state : { armed, line: null }))

/** Whether the next drag draws, outside of React. */
export const isLassoArmed = (): boolean => lasso.get().armed

/** Whether the next drag draws. */
export const useLassoArmed = (): boolean => useStore(lasso, (state) => state.armed)

/** The line that is being drawn, or null. */
export const useLassoLine = (): readonly Point[] | null => useStore(lasso, (state) => state.line)

/** Begins a line. */
export const beginLasso = (at: Point): void => lasso.update((state) => ({ ...state, line: [at] }))

/** Extends the line to a point. Returns false when not drawing. */
export function extendLasso(to: Point): boolean {
  const { line } = lasso.get()
  if (line === null) return false
  const last = line.at(-1)
  if (last !== undefined && distanceBetween(last, to) >= STEP)
    lasso.update((state) => ({ ...state, line: [...line, to] }))
  return true
}

/** Ends the line and disarms the lasso. Returns null if there was no line or it encloses nothing, as in a click. */
export function endLasso(): readonly Point[] | null {
  const { line } = lasso.get()
  lasso.update(() => ({ armed: false, line: null }))
  if (line === null || line.length < 3) return null
  return line.some((point) => distanceBetween(point, line[0] ?? point) > CLICK_DISTANCE_PX) ? line : null
}

/** The nodes whose discs lie inside a line, in ring order. */
export const nodesInside = (ring: PlacedRing, line: readonly Point[]): Id[] =>
  ring.nodes.filter(({ point }) => encloses(line, point)).map(({ node }) => node.id)

/** Whether a closed line encloses a point: a ray from the point crosses it an odd number of times. */
export function encloses(line: readonly Point[], { x, y }: Point): boolean {
  let inside = false
  for (const [index, a] of line.entries()) {
    const b = line[(index + 1) % line.length] ?? a
    if (a.y > y !== b.y > y && x < ((b.x - a.x) * (y - a.y)) / (b.y - a.y) + a.x) inside = !inside
  }
  return inside
}

/** The line as an SVG path. */
export const lassoPath = (line: readonly Point[]): string =>
  line.map(({ x, y }, index) => `${index === 0 ? 'M' : 'L'}${px(x)},${px(y)}`).join('')
