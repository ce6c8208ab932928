/** The wording of the problems for which a live node fails requests. Each text is a headline, a colon and details. */
import { isWaiting } from '../model/restarting'

/** The headline of a disk that is full, failing or gone. */
export const DISK_REFUSAL = 'disk is refusing writes'

/** The first of that headline's details if the node's folder is gone. */
export const FOLDER_DELETED = 'data folder was deleted or moved'

/** The headline of a node that no longer accepts the lab's token. */
export const TOKEN_EXPIRED = 'token expired'

/** A problem without its details, which may name a path. */
export const headlineOf = (problem: string): string => problem.replace(/: .*/s, '')

/** The problem that a node reports as `unserved` in its reply to a ping. */
export const reportedProblem = (unserved: string): string =>
  headlineOf(unserved) === DISK_REFUSAL || isWaiting(unserved) ? unserved : `not all ranges are served: ${unserved}`
