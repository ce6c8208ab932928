/**
 * Places labels around the ring. Each box starts beside its node and is pushed along the circle in small steps until it
 * touches no other. Labels that still overlap are dropped, least interesting first.
 */
import type { RingFrame } from './frame'
import { clockwise, type Box, pointAt, type Point, shortestTurn, TAU, tooNear, wrapTurn } from './polar'

export interface LabelRequest {
  id: string
  /** The display position of its node or key. */
  turn: number
  width: number
  height: number
  /** Extra height above the first line, for a role label. */
  above?: number
  /** Priority: higher wins, and 0 is an ordinary node. */
  interest: number
  /** Distance from the centre at which the leader begins. */
  leaderStart: number
  /** Whether the label moves inside the ring if it is too wide for the margin. */
  mayBeInside?: boolean
}

export interface PlacedLabel {
  id: string
  /** The label's position on the circle after pushing. */
  turn: number
  box: Box
  /** Middle of the first line's box, the 14 px high one that holds the name. */
  middle: Point
  /** Labels on the right half are left-aligned, and those on the left half are right-aligned. */
  side: 'left' | 'right'
  /** Radial through the band, a bend, then towards the label. */
  leader: [Point, Point, Point]
}

const STEP_TURNS = 0.12 / 360
const GAP_X = 9
const GAP_Y = 3
const MAX_ROUNDS = 400
const MAX_PUSH_TURNS = 30 / 360
const LINE_HEIGHT = 14
/** The gap between a label and the edge of the stage. */
const EDGE_PX = 4
/** The gap between a label and the ring, which clears a node's dot. */
const RING_GAP_PX = 12

interface Pushed {
  request: LabelRequest
  turn: number
  box: Box
}

/** Places as many of `requests` as fit between the ring and the edge of the stage, clear of `obstacles`. */
export function placeLabels(
  requests: readonly LabelRequest[],
  frame: RingFrame,
  obstacles: readonly Box[] = []
): PlacedLabel[] {
  const visible = requests.filter((request) =>
    onStage(boxAt(request, request.turn, frame), frame, request.interest > 0)
  )
  const ranked = [...visible].sort((a, b) => b.interest - a.interest || a.turn - b.turn)
  const capacity = capacityOf(frame)
  const first =
    visible.length <= capacity
      ? ranked
      : ranked.filter((request) => request.interest > 0).slice(0, Math.floor(capacity * 0.6))
  const accepted = withoutOverlaps(relaxed(first, frame), obstacles)
  if (first.length < ranked.length) fillGaps(ranked, accepted, frame, obstacles)
  return accepted.map((pushed) => finished(pushed, frame))
}

/** How many ordinary labels fit around the circle, even with pushing. */
function capacityOf(frame: RingFrame): number {
  return Math.floor((TAU * frame.labelLine) / 29)
}

/** The box of a label at `turn`: its nearest edge touches the label line. */
function boxAt(request: LabelRequest, turn: number, frame: RingFrame): Box {
  const dx = Math.sin(turn * TAU)
  const dy = -Math.cos(turn * TAU)
  const reach = Math.abs(dx) * Math.min(15, request.width / 2) + Math.abs(dy) * (LINE_HEIGHT / 2)
  const middle = pointAt(frame.centre, frame.labelLine + reach, turn)
  const isWhole = frame.zoom === 1 && frame.centre.x === frame.middle
  const extra = request.width / 2 - Math.min(15, request.width / 2)
  const wanted = middle.x - request.width / 2 + Math.sign(dx) * extra * Math.min(1, Math.abs(dx) * 1.6)
  const x = inside(wanted, request.width, frame.from, frame.to, isWhole)
  if (
    request.mayBeInside === true &&
    isWhole &&
    Math.abs(x - wanted) > frame.labelLine - frame.radius - RING_GAP_PX / 2
  )
    return boxInside(request, frame)
  const { above = 0, height } = request
  // In the upper half, a note lies between the name and the key bars. The lower half has no room to spare for a role.
  const lift = Math.max(0, -dy) * (height - above - LINE_HEIGHT)
  return {
    x,
    y: inside(middle.y - LINE_HEIGHT / 2 - above - lift, height, 0, frame.height, isWhole),
    width: request.width,
    height: request.height
  }
}

/** A box just inside the left or right side of the ring. */
function boxInside({ turn, width, height }: LabelRequest, { centre, radius }: RingFrame): Box {
  const at = pointAt(centre, radius, turn)
  const rise = Math.min(radius, Math.abs(at.y - centre.y) + height / 2)
  const edge = Math.sqrt(radius ** 2 - rise ** 2) - RING_GAP_PX
  return { x: at.x > centre.x ? centre.x + edge - width : centre.x - edge, y: at.y - height / 2, width, height }
}

/** Pulls in a label that the stage edge or a panel would clip. If the ring `isWhole` on the stage, none stays outside. */
function inside(at: number, size: number, from: number, to: number, isWhole: boolean): number {
  const [least, most] = [from + EDGE_PX, to - size - EDGE_PX]
  const reach = isWhole ? Infinity : size / 2
  if (at < least) return at < least - reach ? at : least
  return at > most && at <= most + reach ? most : at
}

function onStage(box: Box, frame: RingFrame, lenient: boolean): boolean {
  const slack = lenient ? 0.5 : 0
  return (
    box.x + box.width * slack >= frame.from + 2 &&
    box.y + box.height * slack >= 2 &&
    box.x + box.width * (1 - slack) <= frame.to - 2 &&
    box.y + box.height * (1 - slack) <= frame.height - 2
  )
}

const lastPushed = new WeakMap<RingFrame, readonly Pushed[]>()

const hasSameBox = (a: LabelRequest, b: LabelRequest | undefined): boolean =>
  a.turn === b?.turn && a.width === b.width && a.height === b.height && a.above === b.above

/** Pushing is the costly part of placement. It ignores interest, so its result is reused when the selection changes. */
function relaxed(requests: readonly LabelRequest[], frame: RingFrame): readonly Pushed[] {
  const sorted = [...requests].sort((a, b) => a.turn - b.turn)
  const last = lastPushed.get(frame)
  if (last?.length === sorted.length && last.every(({ request }, index) => hasSameBox(request, sorted[index])))
    return last.map((label, index) => ({ ...label, request: sorted[index] ?? label.request }))
  const labels = pushedApart(sorted, frame)
  lastPushed.set(frame, labels)
  return labels
}

/** Pushes apart neighbouring labels that are too close, in rounds. `requests` must be in ring order. */
function pushedApart(requests: readonly LabelRequest[], frame: RingFrame): Pushed[] {
  const labels = requests.map((request): Pushed => ({
    request,
    turn: request.turn,
    box: boxAt(request, request.turn, frame)
  }))
  const count = labels.length
  if (count < 2) return labels
  for (let round = 0; round < MAX_ROUNDS; round++) {
    let moved = false
    // With many labels, start with larger steps and finish with fine ones.
    const step = STEP_TURNS * (count > 24 && round < MAX_ROUNDS / 2 ? 3 : 1)
    for (let index = 0; index < count; index++)
      for (const ahead of count > 2 ? [1, 2] : [1])
        moved = pushApart(labels[index], labels[(index + ahead) % count], step, frame) || moved
    if (!moved) break
  }
  return labels
}

function pushApart(a: Pushed | undefined, b: Pushed | undefined, step: number, frame: RingFrame): boolean {
  if (a === undefined || b === undefined || a === b || !tooNear(a.box, b.box, GAP_X, GAP_Y)) return false
  // In a cluster the last label also precedes the first, the long way round. Only the short way counts.
  const sweep = shortestTurn(a.request.turn, b.request.turn)
  if (sweep < 0 || (sweep === 0 && a.request.turn > b.request.turn)) return false
  move(a, -step, frame)
  move(b, step, frame)
  return true
}

function move(label: Pushed, turns: number, frame: RingFrame): void {
  if (Math.abs(shortestTurn(label.request.turn, label.turn + turns)) > MAX_PUSH_TURNS) return
  label.turn = wrapTurn(label.turn + turns)
  label.box = boxAt(label.request, label.turn, frame)
}

function withoutOverlaps(labels: readonly Pushed[], obstacles: readonly Box[]): Pushed[] {
  const accepted: Pushed[] = []
  for (const label of [...labels].sort((a, b) => b.request.interest - a.request.interest || a.turn - b.turn))
    if (isFree(label.box, accepted, obstacles, 2, 0)) accepted.push(label)
  return accepted
}

function fillGaps(
  ranked: readonly LabelRequest[],
  accepted: Pushed[],
  frame: RingFrame,
  obstacles: readonly Box[]
): void {
  const placed = new Set(accepted.map((label) => label.request.id))
  const offsets = ranked.length <= SEARCHED_LABELS ? SEARCH_OFFSETS : [0]
  for (const request of ranked) {
    if (placed.has(request.id)) continue
    for (const offset of offsets) {
      const turn = wrapTurn(request.turn + offset)
      const box = boxAt(request, turn, frame)
      if (
        !isFree(box, accepted, obstacles, GAP_X, GAP_Y) ||
        !onStage(box, frame, false) ||
        crosses(request, turn, accepted)
      )
        continue
      accepted.push({ request, turn, box })
      break
    }
  }
}

/** Up to this many labels, also search for gaps beside each node. With more, enough labels appear anyway. */
const SEARCHED_LABELS = 96
const SEARCH_OFFSETS = [0, ...Array.from({ length: 14 }, (_, step) => [(step + 1) / 720, -(step + 1) / 720]).flat()]

/** Whether a leader to `turn` would cross a placed label's leader, which happens if their order differs. */
function crosses(request: LabelRequest, turn: number, accepted: readonly Pushed[]): boolean {
  return accepted.some((other) => {
    const onRing = shortestTurn(request.turn, other.request.turn)
    return Math.abs(onRing) < 0.15 && onRing * shortestTurn(turn, other.turn) < 0
  })
}

function isFree(box: Box, accepted: readonly Pushed[], obstacles: readonly Box[], gapX: number, gapY: number): boolean {
  return (
    accepted.every((other) => !tooNear(box, other.box, gapX, gapY)) &&
    obstacles.every((obstacle) => !tooNear(box, obstacle, 2, 2))
  )
}

function finished({ request, turn, box }: Pushed, frame: RingFrame): PlacedLabel {
  const start = pointAt(frame.centre, request.leaderStart, request.turn)
  const middle = { x: box.x + box.width / 2, y: box.y + (request.above ?? 0) + LINE_HEIGHT / 2 }
  const isRight = clockwise(0, turn) < 0.5
  if (request.mayBeInside === true && Math.hypot(middle.x - frame.centre.x, middle.y - frame.centre.y) < frame.radius)
    return { id: request.id, turn, box, middle, side: isRight ? 'left' : 'right', leader: [start, start, start] }
  // A label with a second line, or one that the stage's edge has moved, can reach into the leader's way.
  const corner = pointAt(frame.centre, frame.bend, request.turn)
  const bend = stopAt(box, start, corner)
  return {
    id: request.id,
    turn,
    box,
    middle,
    side: isRight ? 'right' : 'left',
    leader: [start, bend, bend === corner ? stopAt(box, bend, pointAt(frame.centre, frame.leaderEnd, turn)) : bend]
  }
}

/** The point at which the line from `from` to `to` enters a box; `to` if it does not. */
function stopAt({ x, y, width, height }: Box, from: Point, to: Point): Point {
  const [dx, dy] = [to.x - from.x, to.y - from.y]
  const across = [(x - from.x) / dx, (x + width - from.x) / dx]
  const down = [(y - from.y) / dy, (y + height - from.y) / dy]
  const enters = Math.max(0, Math.min(...across), Math.min(...down))
  const leaves = Math.min(1, Math.max(...across), Math.max(...down))
  return enters < leaves ? { x: from.x + enters * dx, y: from.y + enters * dy } : to
}
