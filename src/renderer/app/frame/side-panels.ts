/** Decides which side panels are open, and how much of the stage they cover. A walkthrough must not move the ring. */
import { MIN_CLOSE_UP_RADIUS_PX } from '../../features/walkthrough/step-figure'
import { fitsInside } from '../../picture/figure/narration-layout'
import { type Covered, ringFrame } from '../../picture/geometry/frame'
import type { Size } from '../../state/window/use-media'
import type { Viewport } from './viewport'

/** What the user has open. */
export interface Wanted {
  /** A lesson or a guided scenario, which stays open beside the inspector, or another panel on the left. */
  left: 'guide' | 'panel' | null
  isSelected: boolean
  /** The user opened the left panel last, so it stays where the inspector does not fit beside it. Default: false. */
  isLeftInFront?: boolean
  /** The columns of a close-up that comes before the inspector. Default: none. */
  closeUpColumns?: number
  /** `unfolded`: the user asked for the walkthrough's panel. `failure`: the panel explains a level's failure. */
  walkthrough: 'open' | 'unfolded' | 'failure' | null
}

export interface SidePanels {
  hasLeft: boolean
  hasRight: boolean
  /** The width of an open panel, in the stage's pixels. */
  side: number
  covered: Covered
  /** Whether the Details button opens and closes the walkthrough's panel. */
  isFoldable: boolean
}

/** A walkthrough's panel narrows to this share of its width, in order to fit beside the ring. */
const MIN_SIDE_SHARE = 0.85
/** How far a node's label reaches beyond the label line when a panel pushes it inwards, px. */
const LABEL_PX = 17

const fitsBoth = ({ isWide, layout }: Viewport): boolean => isWide || layout !== 'desktop'

function arranged(viewport: Viewport, { left }: Wanted, hasRight: boolean, isFoldable = false): SidePanels {
  const hasLeft = left === 'guide' || (left !== null && (fitsBoth(viewport) || !hasRight))
  const side = hasLeft && hasRight ? viewport.sideOfTwo : viewport.side
  return { hasLeft, hasRight, side, covered: { left: hasLeft ? side : 0, right: hasRight ? side : 0 }, isFoldable }
}

/** The panels on a stage of this size, which is in the window's pixels. */
export function sidePanels(viewport: Viewport, stage: Size | null, wanted: Wanted): SidePanels {
  const { layout, width, scale, isWide, side } = viewport
  const isInspectorBehind = wanted.left === 'panel' && wanted.isLeftInFront === true && !fitsBoth(viewport)
  const live = arranged(viewport, wanted, wanted.isSelected && !isInspectorBehind)
  if (stage === null) return live
  const frame = ringFrame(stage.width / scale, stage.height / scale, 0, { covered: live.covered, isCentred: isWide })
  const { closeUpColumns = 0 } = wanted
  const yields = layout === 'desktop' && closeUpColumns > 0 && !fitsInside(frame.radius, closeUpColumns)
  if (wanted.walkthrough === null) return yields ? arranged(viewport, wanted, false) : live
  const foldable = arranged(viewport, wanted, wanted.walkthrough === 'unfolded', true)
  if (layout !== 'desktop') return foldable
  if (isWide || (wanted.walkthrough === 'failure' && width !== 'narrow')) return arranged(viewport, wanted, true)
  // Between two panels of a narrow window, a close-up would not be legible.
  const isCramped = live.hasLeft && width === 'narrow' && frame.radius < MIN_CLOSE_UP_RADIUS_PX
  if (live.hasRight) return isCramped ? foldable : live
  const overlaid = Math.min(side, frame.to - frame.middle - frame.labelLine - LABEL_PX)
  if (live.hasLeft || overlaid < MIN_SIDE_SHARE * side) return foldable
  return { ...live, hasRight: true, side: overlaid, covered: { ...live.covered, overlaid } }
}
