/** Acts on several nodes at once. */
import { z } from 'zod'
import { nodeName } from '../formats/condition'
import { MAX_NODES } from '../limits'

const ACTS = ['crash', 'hang', 'leave', 'cut', 'restart', 'resume'] as const
export type BulkAct = (typeof ACTS)[number]

const act = z.enum(ACTS)
const nodes = z.array(nodeName).min(1).max(MAX_NODES)

export const bulkCommands = {
  /** Does the same to all of them, or to none if one cannot; `confirm` where keys would go with them, or the last node. */
  'node.bulk': z.object({ act, nodes, confirm: z.boolean().default(false) }),
  /** What that would cost, before anything is done. */
  'node.stake': z.object({ act, nodes })
} as const

export interface BulkResponses {
  /** `failed`: nodes that could not finish (a leave that nobody took over), and why. `faults`: what takes the act back, once cleared. */
  'node.bulk': {
    done: string[]
    failed: { node: string; reason: string }[]
    keysLost: number
    keysHandedOver: number
    faults: string[]
  }
  /** `keys`: those that would be lost, or out of reach; `last`: no live node would be left. `sentence` says it. */
  'node.stake': { keys: number; last: boolean; sentence: string }
}
