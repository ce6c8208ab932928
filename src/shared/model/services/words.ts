/** How a service describes itself and its events to users. */
import type { Id } from '../../ring/ids'

/** The details of a service event: plain values for the log, files and conditions. */
export type EventFields = Readonly<Record<string, string | number | boolean | readonly string[]>>

export interface ServiceWords {
  readonly title: string
  /** The title as it stands inside a sentence. */
  readonly noun: string
  /** The titles of the service's invariants, by the names that conditions and files use. */
  readonly predicates: Readonly<Record<string, string>>
  /** Whether an event is routine, so that it is logged but gets no caption. */
  isQuiet?(what: string, facts: EventFields): boolean
  /** Describes an event as a phrase that follows the node's name. */
  describe(what: string, facts: EventFields, short: (node: Id) => string): string
}
