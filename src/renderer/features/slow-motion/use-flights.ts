import { useMemo } from 'react'
import { type ShownFlight, classifiedFlights } from '../../state/stage/flights'
import { useLab } from '../../state/window/lab'
import { useLiveFocus } from '../../state/stage/live-focus'
import { useIsRaftView } from '../../state/window/use-raft-view'

/** The messages in flight on the displayed ring, by priority. */
export function useShownFlights(): readonly ShownFlight[] {
  const [lab, focus, showsRaft] = [useLab((shown) => shown), useLiveFocus(), useIsRaftView()]
  return useMemo(() => classifiedFlights(lab, focus, showsRaft), [lab, focus, showsRaft])
}
