/** Converts between the window's pixels and the stage's own, which presentation mode magnifies. */
import type { Point } from './polar'

/** How much the stage is magnified. Reads no layout, so it is cheap enough for every frame. */
export function stageScale(): number {
  return Number(globalThis.document?.documentElement.style.getPropertyValue('--stage-scale')) || 1
}

/** The point of a stage layer that lies at `point` in the window. */
export function fromWindow(layer: Element | null, { x, y }: Point): Point {
  const { left = 0, top = 0 } = layer?.getBoundingClientRect() ?? {}
  return { x: (x - left) / stageScale(), y: (y - top) / stageScale() }
}

/** Where a point of a stage layer lies in the window. */
export function toWindow(layer: Element | null, { x, y }: Point): Point {
  const { left = 0, top = 0 } = layer?.getBoundingClientRect() ?? {}
  return { x: left + x * stageScale(), y: top + y * stageScale() }
}
