/** Where the window was, kept between runs in a file of the profile. */
import { z } from 'zod'
import { MAX_SETTINGS_BYTES } from '../../shared/limits'
import { messageOf } from '../../shared/util/errors'
import { readJson } from '../util/json'
import { readTextFileSync } from '../util/regular-file'
import { writeWhole } from '../util/write-whole'

const placeSchema = z.object({
  x: z.int(),
  y: z.int(),
  width: z.int().positive(),
  height: z.int().positive(),
  maximized: z.boolean()
})

/** The window's size and place when it is neither maximized nor full screen, and whether it is. */
export type WindowBounds = z.infer<typeof placeSchema>

export interface Area {
  x: number
  y: number
  width: number
  height: number
}

/** Least width of the window that must lie on a screen, and least height of its top, to be seen and dragged, in pixels. */
const VISIBLE_PX = 100

/** The place kept in `file`; null when there is none, or none that can be understood. */
export function readBounds(file: string): WindowBounds | null {
  try {
    return placeSchema.parse(readJson(readTextFileSync(file, MAX_SETTINGS_BYTES)).value)
  } catch {
    return null
  }
}

/** Keeps a place. A profile that cannot be written costs the place and nothing else. */
export function saveBounds(file: string, place: WindowBounds): string | null {
  try {
    writeWhole(file, `${JSON.stringify(place)}\n`)
    return null
  } catch (cause) {
    return `place of the window not kept: ${messageOf(cause)}`
  }
}

/**
 * A place brought onto the screens that are there now: no larger than the screen that it is on, its top within that
 * screen, and enough of its width. A place on none of them comes to the first. Null when there is no screen.
 */
export function broughtOn<P extends Area>(place: P, screens: readonly Area[]): P | null {
  const [first] = screens
  if (first === undefined) return null
  const screen = screens.reduce((best, one) => (shared(place, one) > shared(place, best) ? one : best), first)
  const width = Math.min(place.width, screen.width)
  const height = Math.min(place.height, screen.height)
  // One that lies on no screen, or hardly, is brought onto it whole.
  const lost = shared({ ...place, width, height }, screen) === 0
  const beside = lost ? width : Math.min(VISIBLE_PX, width)
  const below = lost ? height : Math.min(VISIBLE_PX, height)
  return {
    ...place,
    width,
    height,
    x: within(place.x, screen.x - width + beside, screen.x + screen.width - beside),
    y: within(place.y, screen.y, screen.y + screen.height - below)
  }
}

const within = (value: number, least: number, most: number): number => Math.min(Math.max(value, least), most)

/** The area that two places share, in square pixels. */
function shared(a: Area, b: Area): number {
  const width = overlap(a.x, a.width, b.x, b.width)
  const height = overlap(a.y, a.height, b.y, b.height)
  return Math.max(0, width) * Math.max(0, height)
}

const overlap = (a: number, aLength: number, b: number, bLength: number): number =>
  Math.min(a + aLength, b + bLength) - Math.max(a, b)
