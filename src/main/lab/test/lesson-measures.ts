/** What the lessons' claims measure over one step. */
import { nodeLabel, toNumber } from '../../../shared/ring/ids'
import type { LookupView } from '../../../shared/model/types'
import type { SearchView } from '../../../shared/model/services/kademlia'
import { plural } from '../../../shared/util/words'
import { idOf, type Moment } from './lesson-moment'

/** A step: the ring when its question is asked, the ring after its acts, and the requests that the lab reported. */
export interface Step {
  was: Moment
  is: Moment
  lookups: readonly LookupView[]
}

interface Claims {
  /** The correct answer to the step's question. */
  answer?: string
  /** Phrases that the step's text must contain. */
  phrases?: readonly string[]
  /** Facts that the text states without a name or a number. */
  holds?: Readonly<Record<string, boolean>>
}

export const at = (key: string): string => nodeLabel(idOf(key))
export const last = ({ lookups }: Step): LookupView => lookups.at(-1) as LookupView
export const origin = (step: Step): string => nodeLabel(last(step).origin)
export const routed = (step: Step): number => last(step).path.filter(({ ok, via }) => ok && via !== 'owner').length
export const keys = (count: number): string => plural(count, 'key')
export const lost = ({ was, is }: Step): number => was.rows.length - is.rows.length
export const moved = ({ was, is }: Step): string[] =>
  is.rows.map(({ key }) => key).filter((key) => was.owner(key) !== is.owner(key))
export const reshuffled = ({ was, is }: Step): number =>
  is.rows.filter(({ id }) => toNumber(id) % BigInt(was.live.length) !== toNumber(id) % BigInt(is.live.length)).length
export const isIdeal = ({ state }: Moment): boolean => state.health.broken.length === 0
export const search = ({ is }: Step): SearchView => is.node('12da').services?.kademlia?.search as SearchView

export type Steps = readonly ((step: Step) => Claims)[]
