/** How a node and a roster name a data folder. On the wire and on disk, both placeholders are the empty string. */

/** `DurableState.disk` of a data folder. */
export type DiskId = string & { readonly brand: 'DiskId' }

/** The disk of a node that runs without a folder. */
export const NO_FOLDER = 'no-folder'
/** The disk of an entry that stands in for a node whose folder is unknown, or that has none. */
export const STAND_IN = 'stand-in'

/** What a node says about itself. It equals an entry's disk only if the node has that folder. */
export type NodeDisk = DiskId | typeof NO_FOLDER
/** What an entry of a roster names. */
export type ListedDisk = DiskId | typeof STAND_IN

/** The disk as it is sent and saved. */
export const encodeDisk = (disk: NodeDisk | ListedDisk): string => (disk === NO_FOLDER || disk === STAND_IN ? '' : disk)

/** The inverse of `encodeDisk`. */
export const decodeDisk = <P extends typeof NO_FOLDER | typeof STAND_IN>(text: string, placeholder: P): DiskId | P =>
  text === '' ? placeholder : (text as DiskId)
