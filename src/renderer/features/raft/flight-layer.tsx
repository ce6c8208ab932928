import { useEffect, useState } from 'react'
import type { Id } from '../../../shared/ids'
import type { PlacedRing } from '../../picture/figure/ring-model'
import { arrowChord, chordBetween, trimmedChord } from '../../picture/geometry/chords'
import { useReducedMotion } from '../../state/use-media'
import { isPast, useWindow } from '../../state/lab'
import { subscribeTraffic } from '../../state/traffic'
import { FLIGHT_MS, type Flight, flightsAfter } from './flights'

const LETTER_PX = 6.2
const HEIGHT_PX = 18
/** Keeps a label clear of the node at each end, px. */
const CLEAR_PX = 24

/** Draws the messages between the members, each with its name. */
export function FlightLayer({ ring, members }: { ring: PlacedRing; members: readonly Id[] }) {
  const flights = useFlights(members.join(' '))
  return (
    <g data-testid="ring-flights">
      {flights.map((flight) => (
        <Label key={flight.key} ring={ring} flight={flight} />
      ))}
    </g>
  )
}

function useFlights(members: string): readonly Flight[] {
  const [flights, setFlights] = useState<readonly Flight[]>([])
  const isLive = !useWindow(isPast)
  const still = useReducedMotion()
  useEffect(() => {
    if (!isLive) return
    return subscribeTraffic(({ events, resting }) => {
      // Heartbeats never end, so they would blink forever without motion, and keep a resting window awake.
      const shown = still || resting ? events.filter(({ type }) => type !== 'rpc') : events
      setFlights((before) => flightsAfter(before, shown, members.split(' '), performance.now()))
    })
  }, [members, isLive, still])
  useEffect(() => {
    if (flights.length === 0) return
    const endMs = Math.max(...flights.map(({ startMs }) => startMs)) + FLIGHT_MS
    const timer = setTimeout(() => setFlights([]), endMs - performance.now())
    return () => clearTimeout(timer)
  }, [flights])
  return isLive ? flights : []
}

function Label({ ring, flight }: { ring: PlacedRing; flight: Flight }) {
  const [delayMs] = useState(() => flight.startMs - performance.now())
  const [from, to] = [ring.byId.get(flight.from), ring.byId.get(flight.to)]
  if (from === undefined || to === undefined) return null
  const chord = trimmedChord(chordBetween(ring.frame.centre, from.point, to.point), CLEAR_PX, CLEAR_PX)
  const width = LETTER_PX * flight.label.length + 12
  const style = {
    offsetPath: `path('${arrowChord(chord, 0).line}')`,
    animationDuration: `${FLIGHT_MS}ms`,
    animationDelay: `${delayMs}ms`
  }
  return (
    <g className="flight" data-kind={flight.kind} style={style}>
      <rect x={-width / 2} y={-HEIGHT_PX / 2} width={width} height={HEIGHT_PX} rx={HEIGHT_PX / 2} />
      <text>{flight.label}</text>
    </g>
  )
}
