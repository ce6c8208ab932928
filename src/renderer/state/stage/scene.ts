/** Removes the last request's path and error from the stage once the window shows something else. */
import type { Recorded } from '../../../shared/model/events'
import { windowStore } from '../window/lab'
import { subscribeTraffic } from '../queries/traffic'
import type { WindowState } from '../window/window-state'

/** Actions that change the ring, after which an earlier path or error no longer describes it. */
const NEW_SCENE = /^(node\.(?!order)|fault\.|latency\.|lab\.|ring\.|scenario\.|snapshot\.)/

const withoutPath = (state: WindowState): WindowState =>
  state.shownLookup === null ? state : { ...state, shownLookup: null }

const withoutError = (state: WindowState): WindowState =>
  state.outcome.state === 'failed' ? { ...state, outcome: { state: 'idle' } } : state

/** Takes the lookup path off the ring. */
export const hidePath = (): void => windowStore.update(withoutPath)

/** The state without the path and the error that these live events outdate. */
export function afterActions(state: WindowState, events: readonly Recorded[]): WindowState {
  const action = events.findLast((event) => event.type === 'user' && NEW_SCENE.test(event.action))
  if (action === undefined) return state
  const { shownLookup, outcome } = state
  // A reply can overtake the events of an earlier action, so compare when they happened, not when they arrived.
  const next = shownLookup !== null && shownLookup.atMs < action.atMs ? withoutPath(state) : state
  return outcome.state === 'failed' && outcome.afterSeq < action.seq ? withoutError(next) : next
}

const serviceOf = ({ pinned }: WindowState) => (pinned?.kind === 'service' ? pinned.service : null)

/** The state without the path and the error that belong to the view that the window showed `before`. */
export function afterViewChange(before: WindowState, state: WindowState): WindowState {
  const service = serviceOf(state)
  // Kademlia's view draws its route beside the lookup's.
  const isNewService = service !== serviceOf(before) && service !== null && service !== 'kademlia'
  const isOtherRing = state.snapshot !== before.snapshot || state.live.startedAt !== before.live.startedAt
  if (isNewService || isOtherRing)
    return withoutError(state.shownLookup === before.shownLookup ? withoutPath(state) : state)
  return state.rewound !== null && before.rewound === null ? withoutError(state) : state
}

/** Clears outdated paths and errors until the returned function is called. */
export function watchScenes(): () => void {
  let last = windowStore.get()
  const stopViews = windowStore.subscribe(() => {
    const before = last
    last = windowStore.get()
    windowStore.update((state) => afterViewChange(before, state))
  })
  const stopActions = subscribeTraffic(({ events }) => windowStore.update((state) => afterActions(state, events)))
  return () => {
    stopViews()
    stopActions()
  }
}
