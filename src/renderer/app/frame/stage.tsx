/** The stage: the ring and its overlays. */
import { type CSSProperties, useRef } from 'react'
import { usePlayer } from '../../actions/player'
import { FirstSteps } from '../../features/lessons/first-steps'
import { useHasOpenQuestion } from '../../features/lessons/lesson-store'
import { WalkthroughStage } from '../../features/walkthrough/walkthrough-stage'
import type { Covered } from '../../picture/geometry/frame'
import { RingView } from '../../features/ring/ring-view'
import { LiveCaption } from '../../features/slow-motion/live-caption'
import { SlowLayer } from '../../features/slow-motion/slow-layer'
import type { PlacedRing } from '../../picture/figure/ring-model'
import { useSize } from '../../state/window/use-media'
import { ServiceLayer } from '../services'
import '../../features/ring/ring.css'

const NOTHING: Covered = { left: 0, right: 0 }

function Layers({ ring }: { ring: PlacedRing }) {
  return (
    <>
      <ServiceLayer ring={ring} />
      <SlowLayer ring={ring} />
    </>
  )
}

/** Fills its grid cell and reads the store. With `isCentred`, the ring stays centred whatever covers the sides. */
export function Stage({ covered = NOTHING, isCentred = false }: { covered?: Covered; isCentred?: boolean }) {
  const box = useRef<HTMLDivElement>(null)
  const size = useSize(box)
  const player = usePlayer()
  const hasOpenQuestion = useHasOpenQuestion()
  const edges = { '--free-left': `${covered.left}px`, '--free-right': `${covered.right}px` } as CSSProperties
  return (
    <div
      ref={box}
      className="ring-stage"
      data-testid="stage"
      style={edges}
      data-walkthrough={player === null ? undefined : true}
    >
      {size === null || player === null ? null : (
        <WalkthroughStage player={player} size={size} covered={covered} isCentred={isCentred} />
      )}
      {size === null || size.width === 0 || size.height === 0 ? null : (
        <RingView
          size={size}
          left={covered.left}
          right={covered.right}
          isCentred={isCentred}
          hasOpenQuestion={hasOpenQuestion}
          Layer={Layers}
          Overlay={FirstSteps}
          SlowCaption={LiveCaption}
        />
      )}
    </div>
  )
}
