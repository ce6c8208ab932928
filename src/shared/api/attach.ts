/** The command that attaches the lab to a ring of other processes. */
import { z } from 'zod'

export const attachCommands = {
  /**
   * Discovers the ring of the node at `host:port` and shows it, along with any lab nodes on it. `token` is the observer
   * token; nodes that reject it are observed from outside. For a ring that uses TLS, `tls` is a certificate folder on
   * the lab's host.
   */
  'ring.attach': z.object({
    address: z.string().min(1).max(280),
    token: z.string().max(1024).default(''),
    tls: z.string().max(4096).default('')
  })
} as const
