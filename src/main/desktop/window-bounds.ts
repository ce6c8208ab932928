/** Saves the window's size and position in the profile between runs. */
import { z } from 'zod'
import { MAX_SETTINGS_BYTES } from '../../shared/ring/limits'
import { messageOf } from '../../shared/util/errors'
import { readJson } from '../util/json'
import { readTextFileSync } from '../util/regular-file'
import { writeWhole } from '../util/write-whole'

const boundsSchema = z.object({
  x: z.int(),
  y: z.int(),
  width: z.int().positive(),
  height: z.int().positive(),
  maximized: z.boolean()
})

/** The window's normal bounds (neither maximized nor full screen), and whether it is maximized. */
export type WindowBounds = z.infer<typeof boundsSchema>

export interface Area {
  x: number
  y: number
  width: number
  height: number
}

/** How much of the window's width, and of its top, must be on a screen so that the user can see and drag it. */
const VISIBLE_PX = 100

/** The bounds saved in `file`; null if it is missing or invalid. */
export function readBounds(file: string): WindowBounds | null {
  try {
    return boundsSchema.parse(readJson(readTextFileSync(file, MAX_SETTINGS_BYTES)).value)
  } catch {
    return null
  }
}

/** Saves the bounds. Returns an error message instead of throwing, since only the bounds are lost. */
export function saveBounds(file: string, bounds: WindowBounds): string | null {
  try {
    writeWhole(file, `${JSON.stringify(bounds)}\n`)
    return null
  } catch (cause) {
    return `window position not saved: ${messageOf(cause)}`
  }
}

/**
 * Fits bounds onto the current screens: no larger than their screen, with the top edge and enough of the width on it.
 * Bounds that are on no screen move to the first. Null if there is no screen.
 */
export function fitOnScreen<P extends Area>(bounds: P, screens: readonly Area[]): P | null {
  const [first] = screens
  if (first === undefined) return null
  const screen = screens.reduce((best, one) => (shared(bounds, one) > shared(bounds, best) ? one : best), first)
  const width = Math.min(bounds.width, screen.width)
  const height = Math.min(bounds.height, screen.height)
  // A window that is entirely off screen is moved fully onto it.
  const lost = shared({ ...bounds, width, height }, screen) === 0
  const beside = lost ? width : Math.min(VISIBLE_PX, width)
  const below = lost ? height : Math.min(VISIBLE_PX, height)
  return {
    ...bounds,
    width,
    height,
    x: within(bounds.x, screen.x - width + beside, screen.x + screen.width - beside),
    y: within(bounds.y, screen.y, screen.y + screen.height - below)
  }
}

const within = (value: number, least: number, most: number): number => Math.min(Math.max(value, least), most)

/** The area of the intersection, in square pixels. */
function shared(a: Area, b: Area): number {
  const width = overlap(a.x, a.width, b.x, b.width)
  const height = overlap(a.y, a.height, b.y, b.height)
  return Math.max(0, width) * Math.max(0, height)
}

const overlap = (a: number, aLength: number, b: number, bLength: number): number =>
  Math.min(a + aLength, b + bLength) - Math.max(a, b)
