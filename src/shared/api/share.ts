/** The commands with which a presenter shares the ring with read-only viewers (docs/teach/sharing.md). */
import { z } from 'zod'
import { count } from './schemas/fields'

export const shareCommands = {
  /** With `seen`, waits up to 20 s for the status to differ from that revision. */
  'share.status': z.object({ seen: z.int().min(0).optional() }),
  /**
   * Opens the viewers' listener. Port 0 picks a free one. `url` is the address of a reverse proxy, for the link. If
   * `saveLink` is true, the link's secret is saved in the settings folder and used again; if false, a saved one is deleted.
   */
  'share.start': z.object({
    host: z.string().regex(/^[\w.:-]{1,253}$/, 'not an address'),
    port: z.int().min(0).max(65_535),
    url: z.string().max(512).optional(),
    showsValues: z.boolean().default(false),
    saveLink: z.boolean().optional()
  }),
  /** Sets whether viewers see values. */
  'share.set': z.object({ showsValues: z.boolean() }),
  /** Disconnects the viewers and closes their listener. */
  'share.stop': z.object({})
} as const

const shareStatus = z.strictObject({
  /** Increases whenever `sharing` changes. */
  revision: count,
  /** This computer's addresses with the names of their interfaces, likeliest first. */
  addresses: z.array(z.strictObject({ address: z.string(), name: z.string() })),
  /** Whether a file holds the link's secret. */
  isLinkSaved: z.boolean(),
  /** Null while the ring is not shared. A listener on all addresses has one link for each. */
  sharing: z
    .strictObject({ port: count, links: z.array(z.string()), viewers: count, showsValues: z.boolean() })
    .nullable()
})
export type ShareStatus = z.output<typeof shareStatus>

export const shareResponses = {
  'share.status': shareStatus,
  'share.start': shareStatus,
  'share.set': shareStatus,
  'share.stop': shareStatus
}
