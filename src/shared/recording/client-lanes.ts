/**
 * Draws a linearizability violation as one lane per client on a time axis, for the window and for reports. Requests
 * take far less time than the gaps between them, so the axis spaces its moments evenly and labels each one.
 */
import type { LoadViolation } from '../model/load'
import { preciseSeconds } from '../util/words'

/** An SVG element. The page's style sheet gives each `role` its colour. */
export interface LaneShape {
  readonly tag: 'line' | 'rect' | 'text'
  readonly role: 'axis' | 'label' | 'tick' | 'operation' | 'wrong' | 'incident'
  readonly attributes: Readonly<Record<string, number>>
  readonly text?: string
}

export interface ClientLanes {
  readonly width: number
  readonly height: number
  readonly shapes: readonly LaneShape[]
  /** The picture as text, for screen readers. */
  readonly description: string
  readonly caption: string
}

const LEFT = 72
const STEP = 72
const LANE = 24
const INCIDENT_ROW = 14
/** The advance of the 10 px monospace font. */
const CHAR = 6.1

/** The picture of a violation. */
export function clientLanes({ key, operations, incidents }: LoadViolation): ClientLanes {
  const times = [
    ...operations.flatMap(({ startMs, endMs }) => [startMs, endMs ?? startMs]),
    ...incidents.map(({ atMs }) => atMs)
  ]
  const moments = [...new Set(times)].sort((a, b) => a - b)
  const xOf = (atMs: number): number => LEFT + moments.indexOf(atMs) * STEP
  const clients = [...new Set(operations.map(({ client }) => client))].sort((a, b) => a - b)
  const top = incidents.length * INCIDENT_ROW + 4
  const bottom = top + clients.length * LANE + 4
  const right = LEFT + (moments.length - 0.5) * STEP
  const yOf = (client: number): number => top + (clients.indexOf(client) + 0.5) * LANE
  const shapes = [
    line('axis', LEFT - 8, bottom, right, bottom),
    ...moments.flatMap((atMs) => [
      line('axis', xOf(atMs), bottom, xOf(atMs), bottom + 4),
      centred('tick', xOf(atMs), bottom + 15, preciseSeconds(atMs))
    ]),
    ...clients.flatMap((client) => [
      line('axis', LEFT - 8, yOf(client), right, yOf(client)),
      label('tick', 0, yOf(client) + 3, `client ${client}`)
    ]),
    ...incidents.flatMap(({ atMs, text }, i) => [
      line('incident', xOf(atMs), i * INCIDENT_ROW + 2, xOf(atMs), bottom),
      label('incident', xOf(atMs) + 4, i * INCIDENT_ROW + 11, text)
    ]),
    ...operations.flatMap((operation): LaneShape[] => {
      const { client, startMs, endMs, isWrong } = operation
      // A client goes on after a failed request, so that bar must not reach its next one.
      const width = endMs === null ? STEP - 4 : Math.max(2, xOf(endMs) - xOf(startMs))
      const attributes = { x: xOf(startMs), y: yOf(client) - 9, width, height: 18, rx: 3 }
      return [
        { tag: 'rect', role: isWrong ? 'wrong' : 'operation', attributes },
        centred('label', xOf(startMs) + width / 2, yOf(client) + 3, nameOf(operation))
      ]
    })
  ]
  const ends = shapes.map(({ attributes: { x = 0 }, text = '' }) => x + text.length * CHAR)
  const description = [
    ...operations.map((one) => `client ${one.client}: ${nameOf(one)} at ${preciseSeconds(one.startMs)}`),
    ...incidents.map(({ atMs, text }) => `${text} at ${preciseSeconds(atMs)}`)
  ].join('; ')
  const unknown = operations.some(({ endMs }) => endMs === null) ? ' “?” marks an unknown outcome.' : ''
  const caption = `Requests on ${key}. Time since the load started, not to scale.${unknown}`
  return { width: Math.ceil(Math.max(right, ...ends)), height: bottom + 20, shapes, description, caption }
}

function nameOf({ op, value, endMs }: LoadViolation['operations'][number]): string {
  if (op === 'get') return `get: ${value ?? 'absent'}`
  return `${op === 'put' ? `put ${value}` : op}${endMs === null ? '?' : ''}`
}

function line(role: LaneShape['role'], x1: number, y1: number, x2: number, y2: number): LaneShape {
  return { tag: 'line', role, attributes: { x1, y1, x2, y2 } }
}

function label(role: LaneShape['role'], x: number, y: number, text: string): LaneShape {
  return { tag: 'text', role, attributes: { x, y }, text }
}

function centred(role: LaneShape['role'], x: number, y: number, text: string): LaneShape {
  return label(role, Math.round(x - (text.length * CHAR) / 2), y, text)
}
