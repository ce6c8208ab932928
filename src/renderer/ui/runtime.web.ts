/** runtime.ts for the web page. */
import { MAX_TAB_NODES } from '../../shared/ring/limits'

export const IS_IN_TAB = true
export const NODE_LIMIT = MAX_TAB_NODES
