/** What lies in the folder of a lab beside what its list of nodes says, or in one that never was a lab's. */
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { type Id, idSpace, isId } from '../../../shared/ids'
import { MAX_BITS, MAX_NODES } from '../../../shared/limits'
import { firstDiskKeyIn, holdsRecords } from '../../store/recovery'
import { hashId } from '../../rpc/wire/hash'
import type { ManifestData, ManifestNode } from './manifest'

/** What a lab makes there, and what the system does. */
const OURS = /^(lab|nodes|nodes\.before|lab\.damaged-\d+|lost\+found|\.DS_Store)$/
/** Ports that nobody owns: a node takes another one where its own is in use. */
const FIRST_PORT = 49_152

/** Names in the folder that are none of a lab's; none where it has one already, whatever else lies beside it. */
export function foreignFilesIn(folder: string): string[] {
  if (!existsSync(folder) || existsSync(join(folder, 'lab', 'CURRENT')) || idsIn(folder).length > 0) return []
  return readdirSync(folder).filter((name) => !OURS.test(name))
}

/**
 * The nodes whose folders are there and that the list lacks, and the width of their circle. Beside a list they are down: they may
 * be left over from another ring, whose keys only a person may let in.
 */
export async function foundNodes(
  folder: string,
  list: ManifestData | null
): Promise<{ nodes: ManifestNode[]; bits: number } | null> {
  const listed = list?.nodes ?? []
  const bits = listed.length === 0 ? undefined : list?.settings.bits
  const ids: Id[] = []
  for (const id of idsIn(folder)) {
    if (listed.some((node) => node.id === id) || (bits !== undefined && !isId(idSpace(bits), id))) continue
    // A start that was cut short leaves empty folders.
    if (list === null || (await holdsRecords(join(folder, 'nodes', id), id).catch(() => true))) ids.push(id)
  }
  let port = FIRST_PORT - 1
  const nodes = ids.slice(0, MAX_NODES - listed.length).map((id): ManifestNode => {
    do port++
    while (listed.some((node) => node.port === port))
    return { id, address: `127.0.0.1:${port}`, port, state: list === null ? 'up' : 'crashed' }
  })
  return nodes.length === 0 ? null : { nodes, bits: bits ?? (await bitsOf(folder, ids)) }
}

/** Ids of several widths have as many digits: which one it is shows in the id of a key. */
async function bitsOf(folder: string, ids: readonly Id[]): Promise<number> {
  const digits = ids[0]?.length ?? 0
  const widest = Math.min(MAX_BITS, 4 * digits)
  for (const id of ids) {
    const place = await firstDiskKeyIn(join(folder, 'nodes', id), id).catch(() => null)
    if (place === null) continue
    const [keyId, key] = [place.slice(0, digits), place.slice(digits)]
    const widths = [0, 1, 2, 3].map((less) => widest - less)
    return widths.find((bits) => hashId(idSpace(bits), key) === keyId) ?? widest
  }
  return widest
}

/** Folders of nodes are named by their ids, which are all as long. */
function idsIn(folder: string): Id[] {
  const place = join(folder, 'nodes')
  const names = existsSync(place) ? readdirSync(place).filter((name) => /^[0-9a-f]{1,40}$/.test(name)) : []
  return names.filter((name) => name.length === names[0]?.length).sort()
}
