import { type RefObject, useEffect, useRef, useState } from 'react'
import { useIsRaftView } from '../../state/window/use-raft-view'
import { useIsSlow } from '../../state/stage/slow-motion'
import { subscribeTraffic } from '../../state/queries/traffic'
import type { PlacedRing } from '../../picture/figure/ring-model'
import type { Palette } from '../../picture/figure/standalone'
import { usePixelRatio } from '../../state/window/use-media'
import { createStore, type ObservableStore } from '../../ui/store'
import { MotionDriver } from './motion/motion-driver'
import type { MoveBoard } from './motion/move-board'
import { expireMotions } from './motion/recent-motions'
import type { Meter } from './motion/traffic-meter'

/** Runs the motion canvas. The returned store has the traffic counts while some traffic is not drawn, otherwise null. */
export function useMotion(
  canvas: RefObject<HTMLCanvasElement | null>,
  scene: { ring: PlacedRing; palette: Palette; still: boolean },
  board: MoveBoard
): ObservableStore<Meter | null> {
  const driver = useRef<MotionDriver>(null)
  driver.current ??= new MotionDriver(board)
  const { current } = driver
  const { ring, palette } = scene
  // Slow motion draws the messages themselves, so nothing is replayed.
  const still = [useIsRaftView(), useIsSlow(), scene.still].includes(true)
  const [meter] = useState(() => createStore<Meter | null>(null))
  const ratio = usePixelRatio()

  useEffect(() => {
    if (canvas.current !== null) current.show({ canvas: canvas.current, ring, palette, still })
  }, [canvas, current, ring, palette, still, ratio])
  useEffect(() => {
    const unsubscribe = subscribeTraffic((batch) => current.take(batch))
    const timer = setInterval(() => {
      expireMotions(performance.now())
      const next = current.read()
      meter.update((before) =>
        next.drawn === 0 || next.seen <= next.drawn
          ? null
          : before?.seen === next.seen && before.drawn === next.drawn
            ? before
            : next
      )
    }, 500)
    return () => {
      unsubscribe()
      clearInterval(timer)
      current.stop()
    }
  }, [current, meter])
  return meter
}
