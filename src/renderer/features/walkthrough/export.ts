/** Exports a walkthrough for slides: a picture per step, or an animated GIF. Both show the steps as the stage does. */
import { zipSync } from 'fflate'
import { flushSync } from 'react-dom'
import { messageOf } from '../../../shared/util/errors'
import type { Step } from '../../../shared/walkthrough/types'
import { download } from '../../actions/download'
import { toast } from '../../actions/window'
import { loadFonts } from '../../picture/export/fonts'
import { pngOf, stageSvg } from '../../picture/export-picture'
import { durationOf, goTo, indexOf, playerStore } from '../../actions/player'
import { fileName } from '../../../shared/util/file-name'

interface Frame {
  step: Step
  png: Blob
}

/** Saves the open walkthrough as a ZIP archive of PNG files, or as a GIF. */
export async function exportWalkthrough(kind: 'zip' | 'gif'): Promise<void> {
  try {
    await loadFonts()
    const frames = await Promise.all(drawSteps().map(async ({ step, svg }) => ({ step, png: await pngOf(svg) })))
    const name = fileName(new Date(), kind)
    void download(name, await (kind === 'zip' ? archiveOf(frames) : animationOf(frames)))
  } catch (cause) {
    toast('bad', `Export failed: ${messageOf(cause)}`)
  }
}

/** Shows each step in turn within one tick, so that the user sees none of that and cannot interfere. */
function drawSteps(): { step: Step; svg: string }[] {
  const player = playerStore.get()
  if (player === null) throw new Error('no walkthrough is open')
  const { steps, title } = player.walkthrough
  const drawn = steps.map((step, index) => {
    flushSync(() => goTo(index))
    return { step, svg: stageSvg({ title, lines: [`Step ${index + 1} of ${steps.length}: ${step.title}`] }) }
  })
  goTo(indexOf(player))
  return drawn
}

async function archiveOf(frames: readonly Frame[]): Promise<Blob> {
  const files = await Promise.all(
    frames.map(
      async ({ step, png }, index) =>
        [`${String(index + 1).padStart(2, '0')}-${step.id}.png`, new Uint8Array(await png.arrayBuffer())] as const
    )
  )
  // PNG files are compressed already.
  return new Blob([zipSync(Object.fromEntries(files), { level: 0 }) as Uint8Array<ArrayBuffer>], {
    type: 'application/zip'
  })
}

/** GIF is the one animated format that every presentation program plays. */
async function animationOf(frames: readonly Frame[]): Promise<Blob> {
  const { GIFEncoder, applyPalette, quantize } = await import('gifenc')
  const gif = GIFEncoder()
  for (const { step, png } of frames) {
    const image = await createImageBitmap(png)
    const context = new OffscreenCanvas(image.width, image.height).getContext('2d')
    if (context === null) throw new Error('no 2d canvas to draw the picture')
    context.drawImage(image, 0, 0)
    const { data, width, height } = context.getImageData(0, 0, image.width, image.height)
    const palette = quantize(data, 256)
    gif.writeFrame(applyPalette(data, palette), width, height, { palette, delay: durationOf(step) })
  }
  gif.finish()
  return new Blob([gif.bytes()], { type: 'image/gif' })
}
