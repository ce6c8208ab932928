/** Mutants of the view change, each a small bug in one step, with the budget in which the checker must catch it. */
import {
  type ViewChangeState,
  type ChangeInput,
  type ChangeStep,
  step
} from '../../../chord/replication/view-change-steps'
import { accept, type Acceptor, type MemberStep, prepare, support } from '../../../chord/replication/acceptor-steps'
import type { View } from '../../../chord/replication/view'
import { RULES, type ViewRules } from '../../views/moves'
import type { Budget } from '../../views/world'

export interface ViewMutant {
  /** A one-line description of the bug. */
  readonly fault: string
  readonly rules: ViewRules
  /** The budget that exposes the bug. */
  readonly world: Budget
  /** Moves to apply first, if the bug shows only after many. */
  readonly after?: readonly string[]
}

const NOTHING: Budget = { changes: 0, writes: 0, crashes: 0, restarts: 0, losses: 0 }
const ONE_CHANGE: Budget = { ...NOTHING, changes: 1 }
const AND_WRITE: Budget = { ...NOTHING, changes: 1, writes: 1 }
const AND_WRITES: Budget = { ...NOTHING, changes: 1, writes: 2 }
const AND_CRASH: Budget = { ...NOTHING, changes: 1, crashes: 1 }
const TWO_CHANGES: Budget = { ...NOTHING, changes: 2 }

const mutant = (name: string, fault: string, world: Budget, rules: Partial<ViewRules>): [string, ViewMutant] => [
  name,
  { fault, world, rules: { ...RULES, ...rules } }
]

/** Mutates a member's acceptors after a step. */
const withGroups = ({ state, answer }: MemberStep, change: (acceptor: Acceptor) => Acceptor): MemberStep => ({
  state: { ...state, acceptors: state.acceptors.map(change) },
  answer
})

type Of<T extends ChangeInput['type']> = ChangeInput & { type: T }

/** Mutates how a proposer handles one type of input. */
const on =
  <T extends ChangeInput['type']>(type: T, change: (state: ViewChangeState, input: Of<T>) => ChangeStep): typeof step =>
  (state, input) =>
    input.type === type ? change(state, input as Of<T>) : step(state, input)

/** Clears a member's promises before it answers. */
const unpromised = <S extends { acceptors: readonly Acceptor[] }>(state: S): S => ({
  ...state,
  acceptors: state.acceptors.map((acceptor) => ({ ...acceptor, promised: null }))
})

const MEMBER = [
  mutant('fenced-supports', 'a member that promised the next view still supports the old coordinator', AND_WRITE, {
    support: (state, from, name, ceilingMs) => {
      const { answer } = support(unpromised(state), from, name, ceilingMs)
      return answer.verdict === 'granted' ? { state, answer } : support(state, from, name, ceilingMs)
    }
  }),
  mutant('lower-ballot-promised', 'a member promises a ballot below the one that it promised', TWO_CHANGES, {
    prepare: (state, view, ballot) => prepare(unpromised(state), view, ballot)
  }),
  mutant('lower-ballot-accepted', 'a member accepts a ballot below the one that it promised', TWO_CHANGES, {
    accept: (state, name, ballot, next) => accept(unpromised(state), name, ballot, next)
  }),
  mutant('accepted-untold', 'a member does not say what it accepted', TWO_CHANGES, {
    prepare: (state, view, ballot) => {
      const { state: after, answer } = prepare(state, view, ballot)
      return { state: after, answer: { ...answer, accepted: null } }
    }
  }),
  mutant('accepted-forgotten', 'a member does not remember what it accepted', TWO_CHANGES, {
    accept: (...args) => withGroups(accept(...args), (acceptor) => ({ ...acceptor, accepted: null }))
  }),
  mutant('promise-forgotten', 'a member does not remember what it promised', AND_WRITE, {
    prepare: (...args) => withGroups(prepare(...args), (acceptor) => ({ ...acceptor, promised: null }))
  }),
  mutant('ceiling-untold', 'a member does not say up to which version it supported writes', AND_WRITES, {
    prepare: (state, view, ballot) => {
      const { state: after, answer } = prepare(state, view, ballot)
      return { state: after, answer: { ...answer, ceilingMs: 0 } }
    }
  }),
  mutant('ceiling-forgotten', 'a member does not remember up to which version it supported writes', AND_WRITES, {
    support: (state, ...args) => ({ state, answer: support(state, ...args).answer })
  }),
  mutant('old-view-supported', 'a member supports the coordinator of a view that it has left', AND_WRITE, {
    support: (state, ...args) => {
      const { state: after, answer } = support(state, ...args)
      return {
        state: after,
        answer: { ...answer, verdict: answer.verdict === 'superseded' ? 'granted' : answer.verdict }
      }
    }
  })
]

const PROPOSER = [
  mutant('accepted-ignored', 'a proposer puts its own views before those that were accepted', TWO_CHANGES, {
    step: on('promised', (state, input) => step(state, { ...input, accepted: null }))
  }),
  mutant('nothing-collected', 'a proposer does not take over what the fenced members hold', AND_WRITE, {
    step: on('promised', (state, input) => {
      const { state: after } = step(state, input)
      return step(after, { type: 'collected', from: input.from })
    })
  }),
  mutant('nothing-pushed', 'a proposer sends accept before the new members have all data', AND_CRASH, {
    step: (state, input) => {
      const after = step(state, input)
      if (state.phase !== 'preparing' || after.state.phase !== 'pushing') return after
      const members = after.state.next.flatMap((view) => view.members)
      return step(
        { ...after.state, pushed: members.slice(1) },
        { type: 'pushed', to: members[0] as View['members'][0] }
      )
    }
  }),
  mutant('one-accepts', 'a view is decided when one member has accepted it', TWO_CHANGES, {
    step: on('accepted', (state, input) => step({ ...state, acceptedBy: state.view.members }, input))
  }),
  mutant(
    'missed-is-pushed',
    'an unreachable new member counts as having all data',
    { ...ONE_CHANGE, crashes: 1, losses: 2 },
    {
      step: on('unreached', (state, { to }) => step(state, { type: 'pushed', to }))
    }
  ),
  mutant('floor-forgotten', 'the next view begins with versions that the one before may have given', AND_WRITES, {
    step: (state, input) =>
      step({ ...state, ceilingMs: 0 }, input.type === 'promised' ? { ...input, ceilingMs: 0 } : input)
  }),
  mutant('silent-is-dead', 'a proposer treats silent members as dead', TWO_CHANGES, {
    step: on('promised', (state, input) => {
      const silent = state.view.members.filter((one) => one.life !== state.self.life)
      return step({ ...state, dead: silent }, input)
    })
  })
]

/** The coordinator holds a write that no other member has. */
export const WRITE_IN_FLIGHT = ['6 begins write 2', '2 hears of write 2'] as const
/** In addition, another member has begun a view change without that write. */
export const UNHEARD_PROPOSAL = [
  ...WRITE_IN_FLIGHT,
  'a proposes a2',
  '2 is asked to promise',
  'a takes what 2 holds',
  'a brings 2 all'
] as const

const late = (name: string, fault: string, rules: Partial<ViewRules>, world: Budget, after: readonly string[]) =>
  [name, { fault, world, after, rules: { ...RULES, ...rules } }] as [string, ViewMutant]

const COORDINATOR = [
  late(
    'end-acknowledges',
    'a write that waits is acknowledged when its coordinator ends the view',
    { endAcknowledges: true },
    { ...NOTHING, changes: 2, writes: 1, losses: 1 },
    UNHEARD_PROPOSAL
  ),
  late(
    'held-is-read',
    'a read is answered with what only its coordinator holds',
    { answersHeld: true },
    { ...NOTHING, changes: 1, writes: 1, crashes: 1 },
    WRITE_IN_FLIGHT
  )
]

export const VIEW_MUTANTS: ReadonlyMap<string, ViewMutant> = new Map([...MEMBER, ...PROPOSER, ...COORDINATOR])
