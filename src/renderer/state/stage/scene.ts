/** Removes the last request's path, panel and error once the window shows something else. */
import type { Recorded } from '../../../shared/model/events'
import { laterOwner } from '../model/ownership'
import { isPast, windowStore } from '../window/lab'
import { shownNarration } from './slow-motion'
import { subscribeTraffic } from '../queries/traffic'
import type { Pinned, WindowState } from '../window/window-state'
import { isActionOn } from '../../../shared/model/user-actions'

const withoutPath = (state: WindowState): WindowState =>
  state.shownLookup === null ? state : { ...state, shownLookup: null }

/** The inspector keeps showing a pinned request. */
const withoutPanel = (state: WindowState): WindowState =>
  state.selection?.kind === 'lookup' ? { ...state, selection: null } : state

const withoutError = (state: WindowState): WindowState =>
  state.outcome.state === 'failed' ? { ...state, outcome: { state: 'idle' } } : state

/** Takes the lookup path off the ring. */
export const hidePath = (): void => windowStore.update(withoutPath)

/** The state without the path, the panel and the error that these live events outdate. */
export function afterActions(state: WindowState, events: readonly Recorded[]): WindowState {
  const action = events.findLast((event) => isActionOn(event, 'new-nodes', 'ring', 'whole-ring'))
  if (action === undefined) return state
  const { shownLookup, selection, outcome } = state
  // A reply can overtake the events of an earlier action, so compare when they happened, not when they arrived.
  const shown = selection?.kind === 'lookup' && selection.lookup.atMs < action.atMs ? withoutPanel(state) : state
  const next = shownLookup !== null && shownLookup.atMs < action.atMs ? withoutPath(shown) : shown
  return outcome.state === 'failed' && outcome.afterSeq < action.seq ? withoutError(next) : next
}

const serviceOf = ({ pinned }: WindowState) => (pinned?.kind === 'service' ? pinned.service : null)

/** The state without the path and the error that belong to the view that the window showed `before`. */
export function afterViewChange(before: WindowState, state: WindowState): WindowState {
  const service = serviceOf(state)
  // Kademlia's view draws its route beside the lookup's.
  const isNewService = service !== serviceOf(before) && service !== null && service !== 'kademlia'
  const isOtherRing = state.snapshot !== before.snapshot || state.live.startedAt !== before.live.startedAt
  if (isNewService || isOtherRing) {
    const shown = isOtherRing && state.selection === before.selection ? withoutPanel(state) : state
    return withoutError(state.shownLookup === before.shownLookup ? withoutPath(shown) : shown)
  }
  // A request that was answered during a join has named an owner that the join then replaced.
  const hasNarrationEnded = shownNarration(before) !== null && shownNarration(state) === null && !isPast(state)
  if (hasNarrationEnded && state.shownLookup !== null && laterOwner(state.live, state.shownLookup) !== null)
    return withoutPath(state)
  return state.rewound !== null && before.rewound === null ? withoutError(state) : state
}

/** When a request or an event took place. A node or a key has no time: the inspector shows it as it is on the next ring. */
const timeOf = (shown: Pinned | null): number =>
  shown?.kind === 'lookup' ? shown.lookup.atMs : shown?.kind === 'event' ? shown.event.atMs : Infinity

/**
 * The state without the request or event of a live ring that has been replaced, even if it is pinned. This compares
 * states, because the live ring's events are not published while the window shows the past.
 */
export function afterRingChange(before: WindowState, state: WindowState): WindowState {
  const { live, snapshot, selection, pinned, shownLookup } = state
  const isOtherLab = before.live.loaded && before.live.startedAt !== live.startedAt
  if (snapshot !== null || (!isOtherLab && before.live.ring.afterSeq === live.ring.afterSeq)) return state
  // A reply from the new ring can overtake its state.
  const startMs = isOtherLab ? Infinity : live.ring.atMs
  return {
    ...(shownLookup !== null && shownLookup.atMs < startMs ? withoutPath(state) : state),
    selection: timeOf(selection) < startMs ? null : selection,
    pinned: timeOf(pinned) < startMs ? null : pinned
  }
}

/** Clears outdated paths and errors until the returned function is called. */
export function watchScenes(): () => void {
  let last = windowStore.get()
  const stopViews = windowStore.subscribe(() => {
    const before = last
    last = windowStore.get()
    windowStore.update((state) => afterRingChange(before, afterViewChange(before, state)))
  })
  const stopActions = subscribeTraffic(({ events }) => windowStore.update((state) => afterActions(state, events)))
  return () => {
    stopViews()
    stopActions()
  }
}
