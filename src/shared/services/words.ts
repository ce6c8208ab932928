/** How a service describes itself and its events to users. */
import type { Id } from '../ids'

/** What a service tells of something that happened: plain values, for the log, files and conditions. */
export type EventFields = Readonly<Record<string, string | number | boolean | readonly string[]>>

export interface ServiceWords {
  readonly title: string
  /** What the service promises, by the names that conditions and files use, with their titles. */
  readonly predicates: Readonly<Record<string, string>>
  /** What nodes do all by themselves, which is for the log and for nobody's attention. */
  readonly quiet?: readonly string[]
  /** What a node did, as it goes on after the node's name. */
  describe(what: string, facts: EventFields, short: (node: Id) => string): string
}
