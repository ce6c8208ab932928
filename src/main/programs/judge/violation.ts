/** The reasons for which a run fails. They hold facts only; `explain/` puts them into words. */
import type { Expectation } from '../../../shared/formats/scenario'
import type { Id } from '../../../shared/ring/ids'
import type { ProgramFault } from '../protocol'
import type { Call, Step } from '../ring'
import type { ClientRequest } from './evidence'

export type Violation =
  /** The process broke the protocol or a limit. */
  | { kind: 'fault'; step: Step; fault: ProgramFault }
  | { kind: 'budget'; limit: string }
  /** `message` is the scenario engine's account, and `requests` are those of the scenario's step. */
  | { kind: 'expectation'; expect: Expectation; message: string; requests: readonly ClientRequest[] }
  | { kind: 'empty-list'; step: Step }
  /** The step replaced a live neighbor with a node that is farther away, or with none. */
  | { kind: 'dropped-neighbor'; step: Step; pointer: 'successor' | 'predecessor'; old: Id; next: Id | null }
  /** A write was acknowledged although its owner had not received it. */
  | { kind: 'misplaced-write'; write: ClientRequest }
  /** A delete was acknowledged although it had not reached the key's owner. */
  | { kind: 'misplaced-delete'; deletion: ClientRequest }
  /** A request that had to succeed got an error or no reply. */
  | { kind: 'failed-request'; request: ClientRequest }
  /** No order of the writes explains the answer to a read. */
  | { kind: 'wrong-read'; read: ClientRequest }
  /** A call to a crashed node failed, and the request got a wrong answer instead of an error. */
  | { kind: 'hidden-failure'; request: ClientRequest; failed: Call }
  /** During a join, a crash or a leave, a request got an answer that no pointer on its route supports. */
  | { kind: 'guessed-owner'; request: ClientRequest }
  /** Asked for a key that it owns, a node fetched the value from the node of `step`. */
  | { kind: 'key-not-at-owner'; read: ClientRequest; step: Step }
  /** The step received a key that should have gone to `owner`, and went there only later. */
  | { kind: 'misdirected-key'; step: Step; write: ClientRequest; owner: Id }
  /** A node did not answer `leave` with `leave_ok`. */
  | { kind: 'failed-leave'; leave: Call }
  /** A call to the crashed successor failed, and the node left without turning to `successor`, the next one. */
  | { kind: 'hidden-leave-failure'; leave: Call; failed: Call; successor: Id }
  /** No step that `leave` caused made the neighbor replace this pointer. */
  | { kind: 'stale-neighbor'; leave: Call; neighbor: Id; pointer: 'successor' | 'predecessor' }
  /** `replicas` are the steps in which other nodes than the owner first received the value, in order. */
  | { kind: 'too-many-copies'; write: ClientRequest; replicas: readonly Step[]; limit: number }

export type ViolationOf<K extends Violation['kind']> = Extract<Violation, { kind: K }>
