/** Draws a request's route on the ring step by step: after its answer, or along with its messages in slow motion. */
import type { Recorded } from '../../shared/model/events'
import { clockwiseFrom } from '../../shared/ring/ids'
import type { LookupView } from '../../shared/model/types'
import type { RequestProgress } from '../../shared/model/schemas/request-path'
import { subscribeActions } from '../state/queries/session'
import { keyHistory } from '../state/queries/sources'
import { subscribeTraffic, type Traffic } from '../state/queries/traffic'
import { clearCaptions } from '../state/stage/summaries'
import { routeDrawing, type Stored } from '../state/stage/route-drawing'
import { answerTo, followedRequest, type RouteStep, routeSteps, storedStep } from '../state/stage/route-steps'
import { shownNarration } from '../state/stage/slow-motion'
import { isPast, shownLab, windowStore } from '../state/window/lab'
import { IS_VIEWER } from '../state/window/viewer'
import type { OwnRequest, WindowState } from '../state/window/window-state'
import { select, selectLookup } from './window'

/** How long a step lasts, and how long the key takes to land on its holders, in messages of slow motion. */
const STEP_MESSAGES = 1.5
const LANDING_MESSAGES = 3
/** Requests that follow each other faster than this come from a program, and a viewer's ring does not draw them. */
const MIN_REQUEST_GAP_MS = 700

/** Identifies the running drawing, so that an earlier one stops. */
let generation = 0
/** The request that was last followed in slow motion, and the last one that was answered. */
let followedTrace: number | undefined
let answeredTrace: number | undefined

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

const showStep = (step: RouteStep | null): void =>
  routeDrawing.update((drawing) => (drawing.step === step ? drawing : { ...drawing, step }))

const showProgress = (progress: RequestProgress | null): void =>
  routeDrawing.update((drawing) => (drawing.progress === progress ? drawing : { ...drawing, progress }))

/** Ends the drawing, which leaves the whole route on the ring. */
export function endRouteDrawing(): void {
  generation++
  showStep(null)
}

/** Shows the answer to the user's request at once, and then draws its route. */
export function showRequest(lookup: LookupView, own?: OwnRequest): void {
  select({ kind: 'lookup', lookup, own })
  void drawRoute(lookup)
}

async function drawRoute(lookup: LookupView): Promise<void> {
  endRouteDrawing()
  const mine = generation
  const state = windowStore.get()
  const { slowMotion, messageMs } = state.preferences
  const wasFollowed = lookup.trace !== undefined && lookup.trace === followedTrace
  answeredTrace = lookup.trace
  if (wasFollowed) showProgress(null)
  void readStored(lookup)
  // The caption must say at once why a request failed. A close-up or a service's view needs the middle of the ring.
  const isFree = shownNarration(state) === null && state.pinned?.kind !== 'service'
  if (slowMotion === 'off' || wasFollowed || !lookup.ok || !isFree) return
  for (const step of routeSteps(lookup, state.live)) {
    showStep(step)
    await sleep(STEP_MESSAGES * messageMs)
    if (mine !== generation) return
  }
  const landed = await readStored(lookup)
  if (landed !== null && mine === generation) {
    showStep(storedStep(lookup, landed.server, landed.peers))
    await sleep(LANDING_MESSAGES * messageMs)
  }
  if (mine === generation) endRouteDrawing()
}

/** Asks the lab which nodes have stored a write. The reply counts only those that it waited for, and names none. */
async function readStored(lookup: LookupView): Promise<Stored | null> {
  const { op, key, owner: server, atMs, ok } = lookup
  if (!ok || key === null || server === null || op === 'get' || op === 'lookup') return null
  if (windowStore.get().live.settings.program === true) return null
  const history = await keyHistory(key)
  const changes = (history?.ok === true ? history.value.changes : []).filter(({ did }) => did !== 'dropped')
  const version = changes.find((change) => change.node === server && change.atMs >= atMs)?.version
  if (version === undefined || windowStore.get().shownLookup !== lookup) return null
  const nodes = new Set(changes.filter((change) => change.version === version).map(({ node }) => node))
  // A node that becomes a holder afterwards gets the same version, but took no part in the write.
  const peers = [...nodes].filter((node) => node !== server).slice(0, (lookup.copies?.of ?? 1) - 1)
  const stored = { lookup, server, peers: peers.sort(clockwiseFrom(server)) }
  routeDrawing.update((drawing) => ({ ...drawing, stored }))
  return stored
}

/** The last replica stores a write after the reply, and the lab hears of that with a later batch. */
function onTraffic({ events, dropped }: Traffic): void {
  const [lookup, { stored }] = [windowStore.get().shownLookup, routeDrawing.get()]
  if (lookup === null || lookup.trace !== answeredTrace) return
  if (stored?.lookup === lookup && stored.peers.length + 1 >= (lookup.copies?.of ?? 1)) return
  const isWritten = events.some((event) => event.type === 'record-written' && event.keyId === lookup.target)
  if (isWritten || dropped > 0) void readStored(lookup)
}

const showRoute = (shownLookup: LookupView): void => windowStore.update((state) => ({ ...state, shownLookup }))

function onStateChange(before: WindowState, state: WindowState): void {
  const followed = routeDrawing.get().progress
  const newest = followedRequest(shownLab(state), isPast(state) ? null : followed)
  // The reply can overtake the last messages and the answer's event.
  const progress = newest?.trace === answeredTrace && !isPast(state) ? null : newest
  followedTrace = progress?.trace ?? followedTrace
  showProgress(progress)
  // The answer's event can come before the reply, and neither an older route nor its caption may show in between.
  if (followed === null && progress !== null && shownNarration(state) === null) clearCaptions()
  const answer = followed === null || progress !== null ? undefined : answerTo(followed, state.live)
  if (answer !== undefined && !isPast(state)) showRoute(answer)
  const hasTurnedAway = state.shownLookup !== before.shownLookup || state.selection !== before.selection
  if (hasTurnedAway || progress !== null || shownNarration(state) !== null) endRouteDrawing()
}

/** A viewer sends no requests, so its ring draws the presenter's. */
function watchPresenter(): () => void {
  let lastMs = -Infinity
  const onRequest = (event: Recorded): void => {
    if (event.type !== 'lookup') return
    const { lookup, atMs } = event
    const isAlone = atMs - lastMs >= MIN_REQUEST_GAP_MS
    lastMs = atMs
    if (!isAlone) return endRouteDrawing()
    if (windowStore.get().selection?.kind === 'lookup') selectLookup(lookup)
    else showRoute(lookup)
    void drawRoute(lookup)
  }
  return subscribeTraffic(({ events }) => events.forEach(onRequest))
}

/** Follows requests in slow motion, and ends a drawing at the next action, until the returned function is called. */
export function watchRoutes(): () => void {
  let last = windowStore.get()
  const stops = [
    windowStore.subscribe(() => {
      const before = last
      last = windowStore.get()
      onStateChange(before, last)
    }),
    subscribeActions(endRouteDrawing),
    subscribeTraffic(onTraffic),
    ...(IS_VIEWER ? [watchPresenter()] : [])
  ]
  return () => stops.forEach((stop) => stop())
}
