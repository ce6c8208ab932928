/** Where the lab runs. The web build takes runtime.web.ts instead. */
import { MAX_NODES } from '../../shared/ring/limits'

/** Whether the lab runs in this browser tab, without processes, disks or ports. */
export const IS_IN_TAB: boolean = false

/** The number of nodes that this lab can run. */
export const NODE_LIMIT: number = MAX_NODES
