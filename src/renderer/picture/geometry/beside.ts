/** Places a label inside the ring and beside a curve, clear of whatever travels on the curves. */
import { alongChord, type Chord } from './chords'
import type { RingFrame } from './frame'
import { type Box, distanceBetween, type Point, tooNear } from './polar'

const DIRECTIONS = 16
const SAMPLES = 48
/** The radius of a dot that travels on a curve, plus a margin, px. */
const DOT_PX = 6

/** Boxes that cover a curve and the dots on it. */
export const boxesAlong = (chord: Chord): Box[] =>
  Array.from({ length: SAMPLES + 1 }, (_, step) => boxAround(alongChord(chord, step / SAMPLES), 2 * DOT_PX, 2 * DOT_PX))

/** The box of this size around a point. */
export const boxAround = ({ x, y }: Point, width: number, height: number): Box => ({
  x: x - width / 2,
  y: y - height / 2,
  width,
  height
})

/** The free box next to `anchor` that is nearest to the centre; null if none lies wholly inside the ring. */
export function placeBeside(
  { centre, radius, disc }: RingFrame,
  anchor: Box,
  { width, height }: { width: number; height: number },
  taken: readonly Box[]
): Box | null {
  const isInside = ({ x, y }: Box): boolean =>
    [x, x + width].every((cornerX) =>
      [y, y + height].every((cornerY) => distanceBetween({ x: cornerX, y: cornerY }, centre) < radius - disc)
    )
  for (const gap of [3, 12, 24]) {
    const found = Array.from({ length: DIRECTIONS }, (_, step) => {
      const [dx, dy] = [Math.cos((2 * Math.PI * step) / DIRECTIONS), Math.sin((2 * Math.PI * step) / DIRECTIONS)]
      const longer = Math.max(Math.abs(dx), Math.abs(dy))
      return {
        x: anchor.x + anchor.width / 2 + (dx / longer) * ((anchor.width + width) / 2 + gap),
        y: anchor.y + anchor.height / 2 + (dy / longer) * ((anchor.height + height) / 2 + gap)
      }
    })
      .sort((a, b) => distanceBetween(a, centre) - distanceBetween(b, centre))
      .map((middle) => boxAround(middle, width, height))
      .find((box) => isInside(box) && !taken.some((other) => tooNear(box, other, 1, 1)))
    if (found !== undefined) return found
  }
  return null
}
