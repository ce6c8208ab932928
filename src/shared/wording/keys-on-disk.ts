/** Words for lost keys that stopped nodes still have in their data folders. */
import type { KeysOnDisk } from '../model/schemas/health'
import { nodeLabel } from '../ring/ids'
import { count } from '../util/words'
import { listed } from './lists'

/** How many lost keys these nodes have on disk. */
export const totalOnDisk = (onDisk: readonly KeysOnDisk[]): number => onDisk.reduce((sum, { keys }) => sum + keys, 0)

/** Follows a count of `lost` keys: "still on disk: restart 8f22", or "9 still on disk: restart 8f22 and 3 more". */
export function onDiskWords(lost: number, onDisk: readonly KeysOnDisk[]): string {
  const saved = totalOnDisk(onDisk)
  const names = listed(
    onDisk.map(({ node }) => nodeLabel(node)),
    onDisk.length,
    1
  )
  return `${saved < lost ? `${count(saved)} ` : ''}still on disk: restart ${names}`
}
