/** Counts how often nodes took others for dead that lived, from the lab's own stream. */
import type { Id } from '../../../shared/ids'
import type { Recorded } from '../../../shared/events'
import type { NodeState } from '../../../shared/model'
import type { Update, Batch } from '../../../shared/api/stream'

/** Who was out of reach until so long before a verdict may be its reason, ms: the simulator counts the same way. */
const AFTERMATH_MS = 5000
/** Faults that keep a node from answering. */
const SILENCING: ReadonlySet<string> = new Set(['pause', 'cut'])
const AWAY: ReadonlySet<NodeState> = new Set<NodeState>(['hung', 'crashed', 'leaving', 'left', 'failed'])
const BACK: ReadonlySet<NodeState> = new Set<NodeState>(['joining', 'running'])

interface Absence {
  readonly cause: string
  readonly sinceMs: number
  untilMs: number
}

export interface VerdictCounts {
  readonly calls: number
  /** On nodes that answered, by nodes that could hear. */
  readonly wrong: number
  /** On nodes that were only silent for a while, or by nodes that were. */
  readonly excused: number
}

export class Verdicts {
  readonly #absences = new Map<Id, Absence[]>()
  readonly #passed: { readonly atMs: number; readonly by: Id; readonly on: Id }[] = []
  #calls = 0

  take(update: Update): void {
    if (update.kind !== 'batch') return
    this.#calls += update.rpcs
    for (const event of update.events) this.#hear(event)
  }

  /** Events of different threads may come out of order, so all is judged in the end. */
  count(): VerdictCounts {
    let [wrong, excused] = [0, 0]
    for (const { atMs, by, on } of this.#passed) {
      if (this.#wasAway(on, atMs, 'dead')) continue
      if (this.#wasAway(on, atMs) || this.#wasAway(by, atMs)) excused++
      else wrong++
    }
    return { calls: this.#calls, wrong, excused }
  }

  #hear(event: Batch['events'][number]): void {
    const { atMs } = event
    // What a node says of itself, that it leaves or has no place yet, is true.
    if (event.type === 'peer-dead' && event.evidence !== 'told')
      this.#passed.push({ atMs, by: event.node, on: event.peer })
    else if (event.type === 'node-state') this.#stateChanged(event)
    else if (event.type === 'fault' && SILENCING.has(event.kind))
      for (const node of event.nodes) {
        if (event.phase === 'began') this.#begin(node, event.fault, atMs)
        else if (event.phase !== 'set') this.#end(node, event.fault, atMs)
      }
  }

  #stateChanged({ node, after, atMs }: Extract<Recorded, { type: 'node-state' }>): void {
    if (AWAY.has(after)) this.#begin(node, after === 'hung' ? 'hung' : 'dead', atMs)
    else if (BACK.has(after)) for (const cause of ['hung', 'dead']) this.#end(node, cause, atMs)
  }

  #begin(node: Id, cause: string, sinceMs: number): void {
    const before = this.#absences.get(node) ?? []
    this.#absences.set(node, [...before, { cause, sinceMs, untilMs: Infinity }])
  }

  #end(node: Id, cause: string, atMs: number): void {
    for (const absence of this.#absences.get(node) ?? [])
      if (absence.cause === cause) absence.untilMs = Math.min(absence.untilMs, atMs)
  }

  #wasAway(node: Id, atMs: number, cause?: string): boolean {
    return (this.#absences.get(node) ?? []).some(
      (one) => (cause === undefined || one.cause === cause) && one.sinceMs <= atMs && atMs <= one.untilMs + AFTERMATH_MS
    )
  }
}
