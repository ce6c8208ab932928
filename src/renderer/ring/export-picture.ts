/** Exports the ring as an image file with all layers, resolved colours, a title, the health and the time. */
import type { LabState, LookupView } from '../../shared/model'
import { plural } from '../../shared/util/words'
import { shownLab, windowStore } from '../state/lab'
import { clockTime } from '../text/format'
import { behindById } from '../text/node-status'
import { ringFigure } from './figure/ring-figure'
import type { RingModel } from './figure/ring-model'
import { ringNodes } from './figure/ring-node'
import { type Palette, standaloneSvg } from './figure/standalone'
import { ringFrame } from './geometry/frame'

const WIDTH = 960
const HEIGHT = 760
const PNG_SCALE = 2

let present: (() => { model: RingModel; palette: Palette }) | null = null

/** Registers the mounted stage as the source of exports. The returned function unregisters it. */
export function registerPicture(read: () => { model: RingModel; palette: Palette }): () => void {
  present = read
  return () => {
    if (present === read) present = null
  }
}

/** The displayed ring as an SVG file or a PNG at twice the size. Throws if no ring is on screen. */
export async function exportPicture(kind: 'svg' | 'png'): Promise<Blob> {
  const svg = new Blob([pictureSvg()], { type: 'image/svg+xml' })
  return kind === 'svg' ? svg : rasterized(svg)
}

function pictureSvg(): string {
  const { model, palette } = onScreen()
  return svgOf(model, palette, shownLab(windowStore.get()))
}

function onScreen(): { model: RingModel; palette: Palette } {
  if (present === null) throw new Error('no ring on screen to export')
  return present()
}

type Captioned = Pick<LabState, 'health' | 'keys' | 'atMs'>

function svgOf(model: RingModel, palette: Palette, lab: Captioned): string {
  const frame = ringFrame(WIDTH, HEIGHT, model.nodes.length)
  return standaloneSvg(ringFigure({ ...model, hovered: null }, frame), {
    width: WIDTH,
    height: HEIGHT,
    palette,
    caption: {
      title: 'Torus Lab',
      lines: [lab.health.sentence, `${plural(lab.keys, 'key')} · ${clockTime(lab.atMs)}`]
    }
  })
}

async function rasterized(svg: Blob): Promise<Blob> {
  const canvas = pictureCanvas(PNG_SCALE)
  await drawOn(canvas, svg)
  return new Promise((resolve, reject) =>
    canvas.toBlob(
      (blob) => (blob === null ? reject(new Error('the picture could not be encoded')) : resolve(blob)),
      'image/png'
    )
  )
}

/** A canvas for an image of the ring, at `scale` times the normal size. */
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
  const svg = svgOf({ ...model, ...then, selected: null, chosen: new Set(), moves: [], sight: null }, palette, state)
  return drawOn(canvas, new Blob([svg], { type: 'image/svg+xml' }))
}

async function drawOn(canvas: HTMLCanvasElement, svg: Blob): Promise<void> {
  const url = URL.createObjectURL(svg)
  try {
    const image = new Image(WIDTH, HEIGHT)
    image.src = url
    await image.decode()
    const context = canvas.getContext('2d')
    if (context === null) throw new Error('no 2d canvas to draw the picture')
    context.drawImage(image, 0, 0, canvas.width, canvas.height)
  } finally {
    URL.revokeObjectURL(url)
  }
}
