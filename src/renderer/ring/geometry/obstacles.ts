/** The areas of the controls, the legend and the caption, which labels must avoid. */
import { CAPTION_PX, type RingFrame } from './frame'
import type { Box } from './polar'

/** The boxes of the overlays on the uncovered part of the stage. */
export function overlayBoxes({ from, to, height, centre }: RingFrame): Box[] {
  return [
    { x: from + 12, y: 12, width: 122, height: 28 },
    { x: to - 86, y: 12, width: 74, height: 28 },
    { x: from + 12, y: height - 84, width: 104, height: 72 },
    { x: centre.x - 220, y: height - CAPTION_PX + 4, width: 440, height: CAPTION_PX }
  ]
}
