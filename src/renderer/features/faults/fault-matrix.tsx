import { type KeyboardEvent, type MouseEvent, useEffect, useMemo, useRef, useState } from 'react'
import type { LinkView } from '../../../shared/model/fault'
import { nodeLabel, type Id } from '../../../shared/ring/ids'
import { plural } from '../../../shared/util/words'
import { shallowEqual, useLab } from '../../state/window/lab'
import type { Token } from '../../picture/figure/shape'
import { FONT_FAMILIES, type Palette } from '../../picture/figure/standalone'
import { cleared } from '../../picture/canvas'
import { usePixelRatio, useSize } from '../../state/window/use-media'
import { useListedNode } from '../../widgets/end-select'
import { usePalette } from '../../widgets/use-palette'
import { effectWords, faultsBetween, faultsOfNode } from '../../state/text/faults'
import { type Cell, cellsOf, type Grid, gridOf, LETTERED_CELL, measuredWords, sideOf, spotAt } from './matrix-figure'
import { PingButton } from './ping-button'
import { useMeasured } from './use-measured'

/** Two ends, null for any node. */
interface Spot {
  from: Id | null
  to: Id | null
}

/** Faults and measurements per link. Arrow keys move the cursor; a click or Enter picks the next fault's ends. */
export function FaultMatrix({ onPick }: { onPick: (spot: Spot) => void }) {
  const ids = useLab((lab) => lab.nodes.map(({ id }) => id), shallowEqual)
  const measured = useMeasured()
  const box = useRef<HTMLDivElement>(null)
  const space = useSize(box)?.height ?? 200
  const [cursor, setSpot] = useState<Spot>({ from: null, to: null })
  const [from, to] = [useListedNode(cursor.from), useListedNode(cursor.to)]
  const spot = useMemo(() => ({ from, to }), [from, to])
  const grid = useMemo(() => gridOf(ids, space), [ids, space])
  const onKey = (event: KeyboardEvent) => {
    if (event.key === 'Enter' || event.key === ' ') onPick(spot)
    else {
      const next = moved(spot, event.key, ids)
      if (next === null) return
      setSpot(next)
      reveal(box.current, grid, next)
    }
    event.preventDefault()
    event.stopPropagation()
  }
  const onClick = (event: MouseEvent<HTMLCanvasElement>) => {
    const { left, top } = event.currentTarget.getBoundingClientRect()
    const hit = spotAt(grid, event.clientX - left, event.clientY - top)
    if (hit === null) return
    setSpot(hit)
    onPick(hit)
  }
  return (
    <div className="matrix">
      <div
        ref={box}
        className="matrix-box scroll"
        role="application"
        aria-label={`Fault matrix of ${plural(ids.length, 'node')}, rows send, columns receive`}
        aria-describedby="matrix-reading"
        tabIndex={0}
        onKeyDown={onKey}
      >
        <MatrixCanvas grid={grid} measured={measured} spot={spot} onClick={onClick} />
      </div>
      <div className="matrix-foot">
        <Reading spot={spot} measured={measured} />
        {spot.from === null || spot.to === null || spot.from === spot.to ? null : (
          <PingButton key={`${spot.from} ${spot.to}`} from={spot.from} to={spot.to} />
        )}
      </div>
    </div>
  )
}

const STEPS: Record<string, readonly [row: number, column: number] | undefined> = {
  ArrowUp: [-1, 0],
  ArrowDown: [1, 0],
  ArrowLeft: [0, -1],
  ArrowRight: [0, 1]
}

/** Moves the cursor one step. "Any" comes before the first node. */
function moved({ from, to }: Spot, key: string, ids: readonly Id[]): Spot | null {
  if (key === 'Home') return { from: null, to: null }
  const step = STEPS[key]
  if (step === undefined) return null
  const at = (id: Id | null, by: number): Id | null => {
    const index = (id === null ? -1 : ids.indexOf(id)) + by
    return index < 0 ? null : (ids[Math.min(index, ids.length - 1)] ?? null)
  }
  return { from: at(from, step[0]), to: at(to, step[1]) }
}

function reveal(box: HTMLDivElement | null, { ids, cell, head }: Grid, { from, to }: Spot): void {
  const offset = (id: Id | null) => (id === null ? 0 : head + ids.indexOf(id) * cell - 3 * cell)
  box?.scrollTo({ left: offset(to) - box.clientWidth / 2, top: offset(from) - box.clientHeight / 2 })
}

function MatrixCanvas(props: {
  grid: Grid
  measured: ReadonlyMap<string, LinkView>
  spot: Spot
  onClick: (event: MouseEvent<HTMLCanvasElement>) => void
}) {
  const { grid, measured, spot, onClick } = props
  const faults = useLab((lab) => lab.faults)
  const palette = usePalette()
  const ratio = usePixelRatio()
  const canvas = useRef<HTMLCanvasElement>(null)
  const side = sideOf(grid)
  useEffect(() => {
    const context = canvas.current === null ? null : cleared(canvas.current, side, side)
    if (context === null) return
    draw(
      context,
      grid,
      spot,
      palette,
      cellsOf(
        grid,
        faults.filter(({ state }) => state === 'on').map(({ what }) => what),
        measured
      )
    )
  }, [grid, side, spot, faults, measured, palette, ratio])
  return <canvas ref={canvas} style={{ width: side, height: side }} onClick={onClick} data-testid="matrix" />
}

const FILLS: Record<Cell['tone'], Token> = {
  bad: 'bad',
  warn: 'warn-fill',
  measured: 'fg-3',
  lost: 'bad',
  self: 'line',
  none: 'raised'
}

function draw(
  context: CanvasRenderingContext2D,
  grid: Grid,
  spot: Spot,
  palette: Palette,
  cells: ReturnType<typeof cellsOf>
): void {
  const { ids, cell, head } = grid
  const colour = (token: Token): string => palette[token]
  context.font = `11px ${FONT_FAMILIES.mono}`
  context.textBaseline = 'middle'
  drawHeads(context, grid, spot, colour)
  context.textAlign = 'center'
  context.fillStyle = colour('raised')
  context.fillRect(head, head, ids.length * cell, ids.length * cell)
  for (const { row, column, letter, tone, heat } of cells) {
    const [x, y] = [head + column * cell, head + row * cell]
    context.globalAlpha = tone === 'measured' ? 0.15 + heat * 0.6 : 1
    context.fillStyle = colour(FILLS[tone])
    // Loss that was measured but not injected is drawn as a dot.
    const inset = tone === 'lost' ? Math.ceil(cell / 3) : 0.5
    context.fillRect(x + inset, y + inset, cell - 2 * inset, cell - 2 * inset)
    context.globalAlpha = 1
    if (letter === '' || cell < LETTERED_CELL) continue
    context.fillStyle = colour('bg')
    context.fillText(letter, x + cell / 2, y + cell / 2 + 0.5)
  }
  context.strokeStyle = colour('accent')
  context.lineWidth = 2
  const row = spot.from === null ? null : ids.indexOf(spot.from)
  const column = spot.to === null ? null : ids.indexOf(spot.to)
  context.strokeRect(
    column === null ? head + 1 : head + column * cell,
    row === null ? head + 1 : head + row * cell,
    column === null ? ids.length * cell - 2 : cell,
    row === null ? ids.length * cell - 2 : cell
  )
}

/** Draws the node labels on the left and at the top, skipping some if the rows are too small. */
function drawHeads(
  context: CanvasRenderingContext2D,
  { ids, cell, head }: Grid,
  spot: Spot,
  colour: (token: Token) => string
): void {
  const rows = Math.max(1, Math.ceil(12 / cell))
  for (const [i, id] of ids.entries()) {
    if (i % rows !== 0) continue
    context.fillStyle = colour(spot.from === id ? 'accent' : 'fg-3')
    context.textAlign = 'right'
    context.fillText(nodeLabel(id), head - 6, head + (i + 0.5) * cell)
    context.save()
    context.translate(head + (i + 0.5) * cell, head - 6)
    context.rotate(-Math.PI / 2)
    context.fillStyle = colour(spot.to === id ? 'accent' : 'fg-3')
    context.textAlign = 'left'
    context.fillText(nodeLabel(id), 0, 0)
    context.restore()
  }
}

/** Describes the cell's faults and measurements in text, also for screen readers. */
function Reading({ spot: { from, to }, measured }: { spot: Spot; measured: ReadonlyMap<string, LinkView> }) {
  const faults = useLab((lab) => lab.faults)
  const on = faults.filter(({ state }) => state === 'on').map(({ what }) => what)
  const link = `${from === null ? 'any' : nodeLabel(from)} → ${to === null ? 'any' : nodeLabel(to)}`
  const here = from === null || to === null ? [] : from === to ? faultsOfNode(on, from) : faultsBetween(on, from, to)
  const seen = measured.get(`${from} ${to}`)
  const figures =
    seen === undefined
      ? from === null && to === null
        ? 'rows send to columns'
        : from === null || to === null || from === to
          ? ''
          : 'no calls yet'
      : measuredWords(seen)
  return (
    <p id="matrix-reading" className="matrix-reading" role="status" data-testid="matrix-reading">
      <span className="mono">{link}</span>
      {here.length === 0 ? null : <span className="tone-warn">{` · ${here.map(effectWords).join(', ')}`}</span>}
      <span className="hint">{figures === '' ? '' : ` · ${figures}`}</span>
    </p>
  )
}
