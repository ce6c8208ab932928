/** The areas of the controls, the legend and the caption, which labels must avoid. */
import { CAPTION_PX, type RingFrame } from './frame'
import type { Box } from './polar'
import { stageScale } from './stage-scale'

/** On a narrower stage, the legend is only an icon. */
const PHONE_PX = 480

/** The boxes of the overlays on the uncovered part of the stage. */
export function overlayBoxes({ from, to, width, height, centre }: RingFrame): Box[] {
  // Presentation mode does not magnify the controls.
  const scale = stageScale()
  return [
    { x: from + 12 / scale, y: 12 / scale, width: 122 / scale, height: 28 / scale },
    { x: to - 86 / scale, y: 12 / scale, width: 74 / scale, height: 28 / scale },
    { x: from + 12, y: height - 84, width: width < PHONE_PX ? 44 : 104, height: 72 },
    { x: centre.x - 220, y: height - CAPTION_PX + 4, width: 440, height: CAPTION_PX }
  ]
}
