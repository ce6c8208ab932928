/** Starts a walkthrough after the user's own action, and ends it when the user turns to something else. */
import type { CommandName } from '../../../shared/api/contract'
import { isNodeSubject, subjectsIn, together, withEpisodes } from '../../../shared/walkthrough/subjects'
import type { Subject } from '../../../shared/walkthrough/types'
import { isPast, windowStore } from '../../state/lab'
import { subscribeCommands } from '../../state/session'
import type { WindowState } from '../../state/window-state'
import { closeWalkthrough, playerStore, playSubject, setPlaying } from '../../actions/player'

type Kind = Subject['kind']

/** On a larger ring, the nodes of a close-up cannot be found on the circle. */
const MAX_NODES = 64
/** How long after a reply to wait for the action's events. */
const EVENTS_MS = 1000
/** The same for the election that follows the failure of a leader. */
const ELECTION_MS = 10_000

const NODE_KINDS: readonly Kind[] = ['join', 'crash', 'leave', 'hang', 'resume']

/** The subjects that each action can cause. */
const KINDS: Partial<Record<CommandName, readonly Kind[]>> = {
  'node.add': ['join'],
  'node.addMany': ['join'],
  'node.restart': ['join'],
  'node.crash': ['crash'],
  'node.leave': ['leave'],
  'node.hang': ['hang'],
  'node.resume': ['resume'],
  'node.bulk': [...NODE_KINDS, 'partition'],
  'fault.set': ['crash', 'hang', 'partition'],
  'fault.preset': ['partition'],
  'fault.clear': ['join', 'resume', 'heal'],
  'node.order': [],
  'key.get': ['request'],
  'key.put': ['request'],
  'key.delete': ['request'],
  'key.lookup': ['request']
}

/** Actions that change the ring but have no walkthrough. */
const OTHER_ACTIONS =
  /^(lab\.(start|reset|reopen)|clock\.|node\.(forget|declareGone)|key\.(generate|import)|load\.start|scenario\.run|ring\.|held\.(decide|stepThrough)|\w+\.restore)/

/** The user's latest action, whose events the window is waiting for. */
interface Expected {
  readonly afterSeq: number
  readonly kinds: ReadonlySet<Kind>
  isAnswered: boolean
  untilMs: number
  /** The subject that was started for it, so that it is not started twice. */
  started: string
}

let expected: Expected | null = null

/** Runs until the returned function is called. While `isGuided` holds, a lesson or scenario decides what is shown. */
export function startWalkthroughs(isGuided: () => boolean): () => void {
  let last = windowStore.get()
  const stopCommands = subscribeCommands((command, reply) => {
    const kinds = KINDS[command]
    if (kinds !== undefined && !isGuided()) return expectSubjects(kinds, reply)
    if (kinds === undefined && !OTHER_ACTIONS.test(command)) return
    expected = null
    closeWalkthrough()
  })
  const stopStates = windowStore.subscribe(() => {
    const before = last
    last = windowStore.get()
    if (turnsAway(before, last)) {
      if (playerStore.get() !== null) expected = null
      closeWalkthrough()
    }
    if (before.live.clock.stepping === true && last.live.clock.stepping !== true) closeWalkthrough()
    if (before.live.events !== last.live.events || before.shownLookup !== last.shownLookup) startIfDue()
  })
  return () => {
    stopCommands()
    stopStates()
  }
}

/** Whether the user selected something, or went to another moment or ring. */
function turnsAway(before: WindowState, now: WindowState): boolean {
  const isSelection = now.selection !== before.selection && now.selection !== null
  const isResult = now.selection?.kind === 'lookup' && expected?.kinds.has('request') === true
  return (
    (isSelection && !isResult) ||
    (now.chosen !== before.chosen && now.chosen.size > 0) ||
    now.pinned !== before.pinned ||
    now.rewound?.atMs !== before.rewound?.atMs ||
    now.snapshot !== before.snapshot ||
    now.fork !== before.fork ||
    now.live.startedAt !== before.live.startedAt
  )
}

function expectSubjects(kinds: readonly Kind[], reply: Promise<unknown>): void {
  const afterSeq = windowStore.get().live.seq
  const mine: Expected = { afterSeq, kinds: new Set(kinds), isAnswered: false, untilMs: Infinity, started: '' }
  expected = mine
  // The open walkthrough stays until the next one replaces it, so that the live ring does not flash up in between.
  // Step through has no subject, and stays open.
  const open = playerStore.get()?.subject ?? undefined
  setPlaying(false)
  setTimeout(() => {
    if (open !== undefined && playerStore.get()?.subject === open) playerStore.update(() => null)
  }, EVENTS_MS)
  void reply.then(() => {
    mine.isAnswered = true
    mine.untilMs = performance.now() + (showsRaft(windowStore.get()) ? ELECTION_MS : EVENTS_MS)
    startIfDue()
  })
}

const showsRaft = ({ pinned }: WindowState): boolean => pinned?.kind === 'service' && pinned.service === 'raft'

/** A user who has slowed or paused the ring, or who holds messages, wants to watch the ring itself. */
export function isWanted(state: WindowState): boolean {
  const { clock, held, health, scenario, settings } = state.live
  if (settings.program === true) return false
  const isAtFullSpeed = !clock.paused && clock.rate === 1 && held.length === 0
  const isOtherView = state.pinned?.kind === 'service' && !showsRaft(state)
  const isFree = !isPast(state) && state.fork === null && !isOtherView && scenario?.state !== 'running'
  return state.preferences.explain && isAtFullSpeed && isFree && health.live <= MAX_NODES
}

function startIfDue(): void {
  const state = windowStore.get()
  if (expected === null || !expected.isAnswered || performance.now() > expected.untilMs || !isWanted(state)) return
  const subject = subjectOf(expected, state)
  const name = subject === undefined ? '' : `${subject.seq} ${subject.kind === 'many' ? subject.parts.length : 1}`
  if (subject === undefined || name === expected.started) return
  expected.started = name
  // The action has succeeded and has a caption, so a walkthrough that cannot be read is no error.
  playSubject(subject).catch(closeWalkthrough)
}

function subjectOf({ afterSeq, kinds }: Expected, state: WindowState): Subject | undefined {
  const subjects = subjectsIn(state.live.events).filter((one) => ('event' in one ? one.event.seq : one.seq) > afterSeq)
  if (showsRaft(state))
    return subjects.find(({ kind }) => kind === 'election') ?? subjects.find(({ kind }) => kind === 'commit')
  const own = subjects.filter(({ kind }) => kinds.has(kind))
  // Of all requests, only the one whose result the window shows is the user's.
  const isShown = (one: Subject): boolean => one.kind !== 'request' || one.lookup.lookup === state.shownLookup?.lookup
  // Earlier actions are included if they are part of the same episode.
  return together(withEpisodes(state.live.events, own.filter(isNodeSubject))) ?? own.find(isShown)
}
