/** Finds what a data folder holds beyond its manifest: unlisted nodes, or files that do not belong to a lab. */
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { type Id, idSpace, isId } from '../../../shared/ring/ids'
import { MAX_BITS, MAX_NODES } from '../../../shared/ring/limits'
import { SYSTEM_FILE } from '../../store/leveldb-repair'
import { firstDiskKeyIn, holdsNothing, holdsRecords } from '../../store/recovery'
import { hashId } from '../../rpc/wire/hash'
import type { ManifestData, ManifestNode } from '../protocol/manifest-data'

/** Names that a lab creates there. */
const OURS = /^(lab|nodes|nodes\.(before|replaced|interrupted-\d+)|lab\.damaged-\d+|(reset|forget)-in-progress)$/
/** The start of the dynamic port range. A node picks another port if its own is in use. */
const FIRST_PORT = 49_152

/** The names in the folder that do not belong to a lab. Always empty if the folder already holds a lab. */
export function foreignFilesIn(folder: string): string[] {
  if (!existsSync(folder) || existsSync(join(folder, 'lab', 'CURRENT')) || idsIn(folder).length > 0) return []
  return readdirSync(folder).filter((name) => !OURS.test(name) && !SYSTEM_FILE.test(name))
}

/**
 * The nodes that have a folder but are not in the manifest, and their id width. If a manifest exists, they are listed
 * as down: they may be left over from another ring, whose keys only the user may let in.
 */
export async function unlistedNodes(
  folder: string,
  manifest: ManifestData | null
): Promise<{ nodes: ManifestNode[]; bits: number } | null> {
  const listed = manifest?.nodes ?? []
  const bits = listed.length === 0 ? undefined : manifest?.settings.bits
  const ids: Id[] = []
  for (const id of idsIn(folder)) {
    if (listed.some((node) => node.id === id) || (bits !== undefined && !isId(idSpace(bits), id))) continue
    // An interrupted start leaves empty folders.
    if (manifest === null || (await holdsRecords(join(folder, 'nodes', id), id).catch(() => true))) ids.push(id)
  }
  let port = FIRST_PORT - 1
  const nodes = ids.slice(0, MAX_NODES - listed.length).map((id): ManifestNode => {
    do port++
    while (listed.some((node) => node.port === port))
    return { id, address: `127.0.0.1:${port}`, port, state: manifest === null ? 'up' : 'crashed' }
  })
  return nodes.length === 0 ? null : { nodes, bits: bits ?? (await bitsOf(folder, ids)) }
}

/** The node folders if all of them open and hold nothing, as after a first start that was killed; otherwise none. */
export async function foldersOfUnusedRing(folder: string): Promise<string[]> {
  const nodes = join(folder, 'nodes')
  const ids = nodeFoldersIn(nodes)
  for (const id of ids) if (!(await holdsNothing(join(nodes, id), id).catch(() => false))) return []
  return ids.map((id) => join(nodes, id))
}

/** Several id widths have the same number of hex digits. The id of a stored key shows which one applies. */
async function bitsOf(folder: string, ids: readonly Id[]): Promise<number> {
  const digits = ids[0]?.length ?? 0
  const widest = Math.min(MAX_BITS, 4 * digits)
  for (const id of ids) {
    const nodesFolder = await firstDiskKeyIn(join(folder, 'nodes', id), id).catch(() => null)
    if (nodesFolder === null) continue
    const [keyId, key] = [nodesFolder.slice(0, digits), nodesFolder.slice(digits)]
    const widths = [0, 1, 2, 3].map((less) => widest - less)
    return widths.find((bits) => hashId(idSpace(bits), key) === keyId) ?? widest
  }
  return widest
}

/** Whether a data folder has any node's folder. False if it cannot be read. */
export function holdsRing(folder: string): boolean {
  try {
    return idsIn(folder).length > 0
  } catch {
    return false
  }
}

/** The node folders in `parent`, which are named by their ids. */
export function nodeFoldersIn(parent: string): Id[] {
  return existsSync(parent) ? readdirSync(parent).filter((name) => /^[0-9a-f]{1,40}$/.test(name)) : []
}

/** The ids of one ring all have the same length. */
function idsIn(folder: string): Id[] {
  const names = nodeFoldersIn(join(folder, 'nodes'))
  return names.filter((name) => name.length === names[0]?.length).sort()
}
