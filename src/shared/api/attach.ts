/** A ring of other processes, found from one of its nodes. */
import { z } from 'zod'

export const attachCommands = {
  /**
   * Shows the ring that the node at `host:port` is on, beside the lab's own nodes if they are on it. `token` is what its
   * nodes ask of observers; those that refuse it are seen from outside. `tls` is a folder of the lab's machine with a
   * certificate, for a ring that speaks TLS.
   */
  'ring.attach': z.object({
    address: z.string().min(1).max(280),
    token: z.string().max(1024).default(''),
    tls: z.string().max(4096).default('')
  })
} as const

export interface AttachResponses {
  /** `outside`: those of which only their neighbours are known. */
  'ring.attach': { nodes: string[]; outside: string[] }
}
