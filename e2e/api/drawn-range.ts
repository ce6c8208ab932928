/** Checks the arc that marks a narration's range on the ring, and the close-up's columns, against the drawn nodes. */
import type { Truth } from '../../src/main/lab/test/oracle/truth'
import type { Watcher } from '../../src/main/lab/test/oracle/watcher'
import { rangeArc } from '../../src/renderer/features/slow-motion/narration-stage'
import { placeRing, type RingModel } from '../../src/renderer/picture/figure/ring-model'
import { ringNodes } from '../../src/renderer/picture/figure/ring-node'
import { ringFrame } from '../../src/renderer/picture/geometry/frame'
import { clockwise } from '../../src/renderer/picture/geometry/polar'
import { TRUE_SPACING } from '../../src/renderer/picture/geometry/spacing'
import { applyUpdate, EMPTY_LAB, type LabView } from '../../src/renderer/state/model/lab-view'
import { isOnRing } from '../../src/renderer/state/model/members'
import type { Narration } from '../../src/shared/model/schemas/narration'
import { closeUpOf } from '../../src/shared/narration/close-up'
import { arcLabel, arcShare, type Id, idSpace, nodeLabel, turnOf } from '../../src/shared/ring/ids'
import { actorOf } from '../../src/shared/narration/frame'
import { markedRange } from '../../src/shared/narration/keys'

const FRAME = ringFrame(1366, 700, 16)
/** The arc reaches a little past its ends, and leaves a gap if it is the whole ring. In turns. */
const TOLERANCE = 0.021

/** Folds each batch as the window does, and adds what its picture would get wrong to the watcher's errors. */
export function watchPicture({ lab, present, errors }: Watcher): void {
  let view = EMPTY_LAB
  let checked = ''
  lab.subscribe((update) => {
    view = applyUpdate(view, update, 0).view
    const narration = view.clock.slow?.narration
    if (update.kind !== 'batch' || update.clock === undefined || narration === undefined || errors.size > 0) return
    // Most frames differ only in their messages.
    const drawn = view.nodes.map((node) => isOnRing(node, update.atMs))
    const inputs = [markedRange(narration), narration.keys === null, narration.nodes.map(({ id }) => id), drawn].join()
    if (inputs === checked) return
    checked = inputs
    for (const error of [...arcErrors(view, narration, update.atMs), ...columnErrors(view, narration, present)])
      errors.add(`${error} | picture at ${Math.round(update.atMs)} ms`)
  })
}

/** The arc must be the range that the close-up names. */
function arcErrors({ nodes, settings: { bits } }: LabView, narration: Narration, atMs: number): string[] {
  const named = closeUpOf(narration).range?.keys?.arc
  if (named === undefined) return []
  const drawn = nodes.filter((node) => isOnRing(node, atMs))
  const model = { nodes: ringNodes(drawn, bits, []), behind: new Map(), spacing: TRUE_SPACING, bits }
  const { from, to } = rangeArc(placeRing(model as unknown as RingModel, FRAME), narration)
  const space = idSpace(bits)
  const isDrawn = (start: Id, end: Id): boolean =>
    clockwise(from, turnOf(space, start)) < TOLERANCE &&
    Math.abs(to - from - (start === end ? 1 : arcShare(space, start, end))) < TOLERANCE
  const isRight = nodes.some((a) => nodes.some((b) => arcLabel(a.id, b.id) === named && isDrawn(a.id, b.id)))
  return isRight ? [] : [`the arc of ${named} runs from ${from.toFixed(2)} to ${to.toFixed(2)} turns`]
}

/** A node that had faded before the last action has a column only if the ring still depended on it. */
function columnErrors({ byId }: LabView, narration: Narration, truth: Truth): string[] {
  const actedAtMs = truth.events.find(({ seq }) => seq === truth.actions.at(-1))?.atMs ?? 0
  return narration.nodes.flatMap(({ id }) => {
    // The result of a crash stays on show, with its node, until the next narration begins.
    const node = id === actorOf(narration) ? undefined : byId.get(id)
    const isGone = node !== undefined && !isOnRing(node, actedAtMs) && truth.replaced.includes(id)
    return isGone && narration.isOverlapping !== true ? `${nodeLabel(id)} has faded, but has a column` : []
  })
}
