import { useEffect, useRef, useState } from 'react'
import { idSpace, turnOf } from '../../shared/ids'
import type { TransferView } from '../../shared/model'
import { isPast as isPastShown, shallowEqual, useLab, useWindow } from '../state/lab'
import type { MovingArc } from './figure/ring-model'
import { type Move, MoveBoard } from './motion/move-board'

export interface ShownMoves {
  board: MoveBoard
  arcs: readonly MovingArc[]
}

const NO_ARCS: readonly MovingArc[] = []

/** How often a move is looked at whose keys are all there, ms. */
const RESTING_MS = 100

/** The moves on the stage, and their arcs for the picture. */
export function useMoves(still: boolean): ShownMoves {
  const transfers = useLab((lab) => lab.transfers)
  const bits = useLab((lab) => lab.settings.bits)
  const startedAt = useLab((lab) => lab.startedAt)
  const board = useRef<MoveBoard>(null)
  board.current ??= new MoveBoard()
  const current = board.current
  const [arcs, setArcs] = useState(NO_ARCS)

  const isPast = useWindow(isPastShown)
  // What another ring or another moment told of is over: it does not play again.
  useEffect(() => () => current.clear(), [startedAt, isPast, current])
  useEffect(() => {
    current.take(transfers, performance.now())
    let frame = 0
    let timer: ReturnType<typeof setTimeout> | undefined
    const step = (): void => {
      current.advance(performance.now(), still)
      setArcs((before) =>
        sameOr(before, describe(current, bits, before.find(({ isNarrated: told }) => told)?.transfer ?? null))
      )
      if (!current.busy) return
      // What only stays for a while needs no frames.
      if (current.shown().every((move) => move.endedAtMs !== null)) timer = setTimeout(step, RESTING_MS)
      else frame = requestAnimationFrame(step)
    }
    step()
    return () => {
      cancelAnimationFrame(frame)
      clearTimeout(timer)
    }
  }, [transfers, current, bits, still])
  return { board: current, arcs }
}

/** Arcs of the moves beside the told one go out soon after their keys are there. */
const AFTERGLOW_MS = 600

function describe(board: MoveBoard, bits: number, told: string | null): readonly MovingArc[] {
  const space = idSpace(bits)
  const moves = board.shown()
  const now = performance.now()
  const primary = primaryOf(
    moves.filter(({ view }) => isHandedOver(view)),
    told
  )
  const lit = moves.filter((move) => move === primary || move.endedAtMs === null || now - move.endedAtMs < AFTERGLOW_MS)
  return lit.map((move) => ({
    transfer: move.view.transfer,
    cause: move.view.cause,
    from: move.view.from,
    to: move.view.to,
    start: turnOf(space, move.view.start),
    end: turnOf(space, move.view.end),
    keys: move.view.total,
    ended: move.endedAtMs !== null,
    isHandedOver: isHandedOver(move.view),
    isNarrated: move === primary
  }))
}

/** Whether the arc has another owner afterwards; older labs told of joins and leaves alone by their cause. */
const isHandedOver = ({ brings, cause }: TransferView): boolean =>
  brings === undefined ? cause !== 'repair' : brings === 'ownership'

/** The names stay with a move until that is over; then they go to the one furthest on, or rest on the last. */
function primaryOf(moves: readonly Move[], told: string | null): Move | undefined {
  const current = moves.find((move) => move.view.transfer === told)
  if (current !== undefined && current.endedAtMs === null) return current
  const running = moves.filter((move) => move.endedAtMs === null)
  return running.find((move) => move.launched > 0) ?? running[0] ?? current ?? moves.at(-1)
}

/** Keeps the old arcs where nothing on screen changed. */
const sameOr = (before: readonly MovingArc[], next: readonly MovingArc[]): readonly MovingArc[] =>
  before.length === next.length && before.every((arc, at) => shallowEqual(arc, next[at])) ? before : next
