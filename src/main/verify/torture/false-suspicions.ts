/** Counts how often nodes declared a live peer dead, from the lab's event stream. */
import type { Id } from '../../../shared/ring/ids'
import type { Recorded } from '../../../shared/model/events'
import type { NodeState } from '../../../shared/model/types'
import type { Update, Batch } from '../../../shared/model/schemas/stream'

/** An outage that ended up to this long before a verdict may explain it, ms. The simulator counts the same way. */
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
  /** Verdicts on a reachable node, by a reachable node. */
  readonly wrong: number
  /** Verdicts where either node was temporarily unreachable. */
  readonly excused: number
}

export class Verdicts {
  readonly #absences = new Map<Id, Absence[]>()
  readonly #passed: { readonly atMs: number; readonly by: Id; readonly on: Id }[] = []
  #calls = 0

  take(update: Update): void {
    if (update.kind !== 'batch') return
    this.#calls += update.rpcs
    for (const event of update.events) this.#onEvent(event)
  }

  /** Events from different threads may arrive out of order, so the verdicts are classified at the end. */
  count(): VerdictCounts {
    let [wrong, excused] = [0, 0]
    for (const { atMs, by, on } of this.#passed) {
      if (this.#wasAway(on, atMs, 'dead')) continue
      if (this.#wasAway(on, atMs) || this.#wasAway(by, atMs)) excused++
      else wrong++
    }
    return { calls: this.#calls, wrong, excused }
  }

  #onEvent(event: Batch['events'][number]): void {
    const { atMs } = event
    // A node's own report that it is leaving, or not yet on the ring, is true.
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
