/** Confines an unexpected exception to the call, connection or node that it came from, and logs it. */
import type { NodeEvent } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import { messageOf } from '../../../shared/util/errors'
import { ChordError } from '../../chord/errors'
import type { Clock } from '../../chord/ports'
import { DiskError } from '../../store/disk-error'
import { guarded, type OnError, rethrow } from '../../util/guarded'

/** Test runs set this variable, so that no bug hides in a log. A browser has no `process`. */
export const IS_STRICT = globalThis.process?.env?.['TORUS_LAB_STRICT'] === '1'
/** The start of every log entry and crash reason for an unexpected exception. */
const UNEXPECTED = 'unexpected exception: '
export const LOGGED_FRAMES = 6

/** The log entry for an unexpected exception: its message, and then its stack. */
export function describeException(cause: unknown): string {
  const lines = cause instanceof Error ? (cause.stack ?? '').split('\n') : []
  // V8 starts the stack with the message. Other engines list only frames, as `function@file`.
  const frames = lines.filter((line) => /^\s+at |^[^\s:]*@/.test(line))
  return [UNEXPECTED + messageOf(cause), ...frames.slice(0, LOGGED_FRAMES)].join('\n')
}

export interface ContainmentDeps {
  readonly node: Id
  /** Whether exceptions are left to fail the whole run. */
  readonly isStrict: boolean
  emit(event: NodeEvent): void
  /** Crashes the node. */
  onFatal(reason: string): void
}

/** Handles the unexpected exceptions of one node. */
export class Containment {
  readonly #deps: ContainmentDeps
  #lastLogged = ''

  constructor(deps: ContainmentDeps) {
    this.#deps = deps
  }

  /** For an exception that has failed a call or a connection. The node keeps running. */
  readonly onError: OnError = (cause) => {
    if (this.#deps.isStrict) return rethrow(cause)
    const text = describeException(cause)
    // A caller that retries would fill the log with copies.
    if (text !== this.#lastLogged)
      this.#deps.emit({ type: 'node-error', node: this.#deps.node, text, reasonCode: 'unexpected' })
    this.#lastLogged = text
  }

  /** Wraps a clock, so that an exception in a timer or in detached work (chord/timers.ts) crashes only this node. */
  guard(clock: Clock): Clock {
    if (this.#deps.isStrict) return clock
    return {
      now: () => clock.now(),
      wall: () => clock.wall(),
      schedule: (delayMs, task) => clock.schedule(delayMs, guarded(task, this.#onTimerError)),
      deadline: (delayMs, task) => clock.deadline(delayMs, guarded(task, this.#onTimerError))
    }
  }

  readonly #onTimerError: OnError = (cause) => {
    this.onError(cause)
    // A peer or a disk must not be able to crash a node. After any other exception, its state cannot be trusted.
    if (!(cause instanceof ChordError || cause instanceof DiskError)) this.#deps.onFatal(UNEXPECTED + messageOf(cause))
  }
}
