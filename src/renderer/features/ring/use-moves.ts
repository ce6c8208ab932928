import { useEffect, useMemo, useRef, useState } from 'react'
import { idSpace, turnOf } from '../../../shared/ring/ids'
import type { TransferView } from '../../../shared/model/types'
import { useIsRaftView } from '../../state/window/use-raft-view'
import { useIsSlow } from '../../state/stage/slow-motion'
import { shallowEqual, shownScene, useLab, useWindow } from '../../state/window/lab'
import type { MovingArc } from '../../picture/figure/ring-model'
import { type Move, MoveBoard } from './motion/move-board'

export interface ShownMoves {
  board: MoveBoard
  arcs: readonly MovingArc[]
}

const NO_TRANSFERS: readonly TransferView[] = []
const NO_ARCS: readonly MovingArc[] = []

/** How often to poll once all keys have landed, ms. */
const RESTING_MS = 100

/** The moves on the stage, and their arcs for the picture. */
export function useMoves(still: boolean): ShownMoves {
  const isRaft = useIsRaftView()
  const isSlow = useIsSlow()
  const transfers = useLab((lab) => (isRaft ? NO_TRANSFERS : lab.transfers))
  const bits = useLab((lab) => lab.settings.bits)
  const board = useRef<MoveBoard>(null)
  board.current ??= new MoveBoard()
  const current = board.current
  const [arcs, setArcs] = useState(NO_ARCS)

  const scene = `${useWindow(shownScene)} ${isRaft}`
  useEffect(() => {
    current.take(transfers, performance.now(), scene)
    let frame = 0
    let timer: ReturnType<typeof setTimeout> | undefined
    const step = (): void => {
      current.advance(performance.now(), still || isSlow)
      setArcs((before) =>
        sameOr(before, describe(current, bits, before.find(({ isNarrated }) => isNarrated)?.transfer ?? null))
      )
      if (!current.busy) return
      // Finished moves are static and need no animation frames.
      if (isSlow || current.shown().every((move) => move.endedAtMs !== null)) timer = setTimeout(step, RESTING_MS)
      else frame = requestAnimationFrame(step)
    }
    step()
    return () => {
      cancelAnimationFrame(frame)
      clearTimeout(timer)
    }
  }, [transfers, scene, current, bits, still, isSlow])
  const shown = useMemo(
    () => (isSlow ? arcs.filter((arc) => arc.isHandedOver).map((arc) => ({ ...arc, hasMessages: true })) : arcs),
    [arcs, isSlow]
  )
  return { board: current, arcs: shown }
}

/** Arcs other than the narrated one disappear this soon after their keys land. */
const AFTERGLOW_MS = 600

function describe(board: MoveBoard, bits: number, narrated: string | null): readonly MovingArc[] {
  const space = idSpace(bits)
  const moves = board.shown()
  const now = performance.now()
  const primary = primaryOf(
    moves.filter(({ view }) => isHandedOver(view)),
    narrated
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

/** Whether the arc changes owner. Older versions do not send `brings`, so fall back to the cause. */
const isHandedOver = ({ brings, cause }: TransferView): boolean =>
  brings === undefined ? cause !== 'repair' : brings === 'ownership'

/** The move to label: the current one until it ends, then the one furthest along, or else the last. */
function primaryOf(moves: readonly Move[], narrated: string | null): Move | undefined {
  const current = moves.find((move) => move.view.transfer === narrated)
  if (current !== undefined && current.endedAtMs === null) return current
  const running = moves.filter((move) => move.endedAtMs === null)
  return running.find((move) => move.launched > 0) ?? running[0] ?? current ?? moves.at(-1)
}

/** Keeps the previous array if nothing visible changed. */
const sameOr = (before: readonly MovingArc[], next: readonly MovingArc[]): readonly MovingArc[] =>
  before.length === next.length && before.every((arc, at) => shallowEqual(arc, next[at])) ? before : next
