/** The parts of a close-up, which shows a few nodes side by side in slow motion and in walkthroughs. */
import type { Id } from '../ring/ids'

/**
 * A key or a log entry in a node's column. An `arriving` chip comes from the column `from`. A `fresh` copy does not count
 * towards a majority yet, and a `spare` one no longer does.
 */
export interface Chip {
  readonly text: string
  readonly state: 'held' | 'owned' | 'arriving' | 'fresh' | 'spare' | 'dropped' | 'absent'
  readonly from?: number
  readonly isFollowed?: boolean
}

/** One node of a close-up. A narrow close-up omits the columns that are `isOptional`. */
export interface Column {
  readonly node: Id
  readonly role: string
  readonly style: 'plain' | 'subject' | 'down'
  readonly chips: readonly Chip[]
  readonly isOptional?: boolean
  /** The colour of the role. */
  readonly tone?: 'fg' | 'fg-2' | 'fg-3' | 'ok' | 'bad' | 'move'
  /** How far the node has agreed to the next replica set. */
  readonly vote?: 'promised' | 'accepted'
}

/** A pointer or a message between two columns, which are given by index. */
export interface Arrow {
  readonly from: number
  readonly to: number
  readonly label: string
  readonly side: 'above' | 'below' | 'between'
  readonly state: 'steady' | 'new' | 'old' | 'stale' | 'message' | 'reply' | 'failed' | 'wrong' | 'right'
  /** The row of a message that is drawn under the nodes, from 0. */
  readonly lane?: number
  /** The target of a pointer that leads out of the close-up. */
  readonly outside?: Id
}

/** A row of node ids under a close-up, such as a successor list. */
export interface IdList {
  readonly title: string
  readonly entries: readonly { readonly node: Id; readonly state: 'steady' | 'new' | 'old' }[]
}

/** What the close-up of a narration says about its range. */
export interface RangeNotes {
  /** The columns that have a cut on their left. */
  readonly cuts: readonly number[]
  readonly keys?: {
    readonly title: string
    readonly arc: string
    /** All keys of the range, with or without a chip. */
    readonly total: number
    readonly isLost: boolean
    /** For each column, whether its side of a partition can serve the range. */
    readonly serving: readonly boolean[]
  }
  /** "2 of 3 agree", or at the end "3 copies". */
  readonly agreement?: string
  readonly tone?: 'ok' | 'warn' | 'fg-2'
  /** "waited 1.5 s". */
  readonly wait?: string
}

/** The few nodes of a step, evenly spaced. */
export interface CloseUp {
  readonly heading: string
  readonly columns: readonly Column[]
  readonly arrows: readonly Arrow[]
  readonly list?: IdList
  /** Keys or entries that have no chip. */
  readonly moreChips?: number
  /** Set for the close-up of a narration, which has its keys under its pointers. */
  readonly range?: RangeNotes
}
