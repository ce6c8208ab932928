/** The commands with which a presenter shares the ring with read-only viewers (docs/teach/sharing.md). */
import { z } from 'zod'
import { count } from '../model/schemas/fields'

/** Where a link leads. `url` is the address of a reverse proxy. */
export const linkAddress = z.object({
  host: z.string().regex(/^[\w.:-]{1,253}$/, 'not an address'),
  port: z.int().min(0).max(65_535),
  url: z.string().max(512).optional()
})
export type LinkAddress = z.output<typeof linkAddress>

export const shareCommands = {
  /** With `seen`, waits up to 20 s for the status to differ from that revision. */
  'share.status': z.object({ seen: z.int().min(0).optional() }),
  /**
   * Opens the viewers' listener. Port 0 picks a free one. If `saveLink` is true, the link is saved in the settings folder,
   * its saved secret is used again, and port 0 tries its saved port first; if false, a saved link is deleted.
   */
  'share.start': linkAddress.extend({
    showsValues: z.boolean().default(false),
    saveLink: z.boolean().optional()
  }),
  /** Sets whether viewers see values. */
  'share.set': z.object({ showsValues: z.boolean() }),
  /** Disconnects the viewers and closes their listener. */
  'share.stop': z.object({})
} as const

const sharingStatus = z.strictObject({
  port: count,
  /** A listener on all addresses has one link for each. */
  links: z.array(z.string()),
  /** `changed`: the first link is not the one from the start. `lost`: its address is gone, and none has replaced it. */
  network: z.enum(['same', 'changed', 'lost']),
  viewers: count,
  showsValues: z.boolean()
})
export type SharingStatus = z.output<typeof sharingStatus>

const shareStatus = z.strictObject({
  /** Increases whenever `sharing` changes. */
  revision: count,
  /** This computer's addresses with the names of their interfaces, likeliest first. */
  addresses: z.array(z.strictObject({ address: z.string(), name: z.string() })),
  /** Whether a file holds the link's secret. */
  isLinkSaved: z.boolean(),
  /** Present if the secret of every link comes from the file of `--share-secret`, whatever `saveLink` says. */
  isSecretFixed: z.literal(true).optional(),
  /** The address of the saved link, to start with again. */
  savedAddress: z.strictObject(linkAddress.shape).optional(),
  /** Null while the ring is not shared. */
  sharing: sharingStatus.nullable()
})
export type ShareStatus = z.output<typeof shareStatus>

export const shareResponses = {
  'share.status': shareStatus,
  'share.start': shareStatus,
  'share.set': shareStatus,
  'share.stop': shareStatus
}
