/** Exports the stage as it is on screen, under a title with the health and the time, and draws the frames of videos. */
import type { LabState, LookupView } from '../../shared/model/types'
import { shownLab, windowStore } from '../state/window/lab'
import { clockTime } from '../state/text/format'
import { behindById } from '../state/text/node-status'
import { loadFonts, withFonts, withLoadedFonts } from './export/fonts'
import { svgOfElement } from './export/svg-of-element'
import { ringFigure } from './figure/ring-figure'
import type { RingModel } from './figure/ring-model'
import { ringNodes } from './figure/ring-node'
import { type Caption, type Palette, standaloneSheet, standaloneSvg } from './figure/standalone'
import { type RingFrame, ringFrame } from './geometry/frame'
import { stageScale } from './geometry/stage-scale'
import { hasUnknownCounts, keyCountWords } from '../../shared/model/key-counts'

/** The size of a video's frames. */
const WIDTH = 960
const HEIGHT = 760
/** The height of the title above an exported stage. */
const TITLE_PX = 68
const PNG_SCALE = 2

interface Picture {
  model: RingModel
  frame: RingFrame
  palette: Palette
}

let present: (() => Picture) | null = null

/** Registers the mounted stage as the source of exports. The returned function unregisters it. */
export function registerPicture(read: () => Picture): () => void {
  present = read
  return () => {
    if (present === read) present = null
  }
}

/** The stage as an SVG file or a PNG at twice the size. Throws if no ring is on screen. */
export async function exportPicture(kind: 'svg' | 'png'): Promise<Blob> {
  await loadFonts()
  const svg = stageSvg()
  return kind === 'svg' ? svgBlob(await withFonts(svg)) : pngOf(svg)
}

/** The stage without the panels that cover it, with every layer and caption, as a standalone SVG. */
export function stageSvg(caption: Caption = captionOf(shownLab(windowStore.get()))): string {
  const stage = document.querySelector<HTMLElement>('.ring-stage')
  if (stage === null) throw new Error('no ring on screen to export')
  // A hop or a chip that is still appearing belongs in the picture.
  for (const animation of stage.getAnimations({ subtree: true }))
    if (animation.effect?.getComputedTiming().endTime !== Infinity) animation.finish()
  const scale = stageScale()
  const { frame, palette } = onScreen()
  const box = stage.getBoundingClientRect()
  // A service shows half of its state, such as Raft's log, in the inspector.
  const { pinned } = windowStore.get()
  const panel = pinned?.kind === 'service' ? document.querySelector('.side.inspector') : null
  const [from, to] =
    panel === null ? centredSpan(frame, stage.hasAttribute('data-walkthrough')) : [frame.from, frame.width]
  const width = Math.round((to - from) * scale)
  const height = Math.round(box.height)
  const markup = svgOfElement(stage) + (panel === null ? '' : svgOfElement(panel))
  const view = [box.left + from * scale, box.top, width, height].join(' ')
  const body = `<svg y="${TITLE_PX}" width="${width}" height="${height}" viewBox="${view}">${markup}</svg>`
  return standaloneSheet(body, { width, height: height + TITLE_PX, palette, caption })
}

/**
 * The left and right edges of a picture with the ring in its middle. On a wide stage the ring stays put when a panel
 * opens, so the uncovered part is lopsided. The live ring keeps its corners for the legend; a walkthrough has none.
 */
function centredSpan({ from, middle, to }: RingFrame, isWalkthrough: boolean): [number, number] {
  const half = (isWalkthrough ? Math.min : Math.max)(middle - from, to - middle)
  return [middle - half, middle + half]
}

/** Rasterizes a standalone SVG at twice its size, with the window's fonts. */
export async function pngOf(svg: string): Promise<Blob> {
  const canvas = document.createElement('canvas')
  await drawOn(canvas, await withLoadedFonts(svg), PNG_SCALE)
  return new Promise((resolve, reject) =>
    canvas.toBlob(
      (blob) => (blob === null ? reject(new Error('the picture could not be encoded')) : resolve(blob)),
      'image/png'
    )
  )
}

function onScreen(): Picture {
  if (present === null) throw new Error('no ring on screen to export')
  return present()
}

function captionOf({ health, nodes, keys, atMs }: Pick<LabState, 'health' | 'nodes' | 'keys' | 'atMs'>): Caption {
  return {
    title: 'Torus Lab',
    lines: [health.sentence, `${keyCountWords(keys, hasUnknownCounts(nodes))} · ${clockTime(atMs)}`]
  }
}

/** A canvas for the frames of a video, at `scale` times the normal size. */
export function pictureCanvas(scale: number): HTMLCanvasElement {
  const canvas = document.createElement('canvas')
  canvas.width = WIDTH * scale
  canvas.height = HEIGHT * scale
  return canvas
}

/** Draws the ring at another moment, with the current display settings. */
export function drawMoment(canvas: HTMLCanvasElement, state: LabState, lookup: LookupView | null): Promise<void> {
  const { model, palette } = onScreen()
  const nodes = ringNodes(state.nodes, state.settings.bits, [])
  const { density, atMs, settings, health } = state
  const then = { nodes, density, atMs, bits: settings.bits, behind: behindById(health.behind), lookup }
  const plain = { selected: null, hovered: null, chosen: new Set<string>(), moves: [], sight: null, keyIds: [] }
  const shapes = ringFigure({ ...model, ...then, ...plain }, ringFrame(WIDTH, HEIGHT, nodes.length))
  return drawOn(canvas, standaloneSvg(shapes, { width: WIDTH, height: HEIGHT, palette, caption: captionOf(state) }))
}

const svgBlob = (svg: string): Blob => new Blob([svg], { type: 'image/svg+xml' })

/** Fills the canvas with the image. With `scale`, first sizes the canvas to that multiple of the image. */
async function drawOn(canvas: HTMLCanvasElement, svg: string, scale?: number): Promise<void> {
  const url = URL.createObjectURL(svgBlob(svg))
  try {
    const image = new Image()
    image.src = url
    await image.decode()
    if (scale !== undefined) Object.assign(canvas, { width: image.width * scale, height: image.height * scale })
    const context = canvas.getContext('2d')
    if (context === null) throw new Error('no 2d canvas to draw the picture')
    context.drawImage(image, 0, 0, canvas.width, canvas.height)
  } finally {
    URL.revokeObjectURL(url)
  }
}
