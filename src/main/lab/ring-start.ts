/** Starts rings: nodes, with what was wrong in their folders, and all of a ring that ran before. */
import { type Id, shortId } from '../../shared/ids'
import { delaysOf } from '../../shared/formats/snapshot'
import { plural } from '../../shared/util/words'
import { LabFailure } from '../host/failure'
import type { ManifestNode } from '../host/data/manifest'
import type { DeadNode, HostRequest } from '../host/protocol'
import { checkDone, startBulk } from './commands/key'
import type { LabContext } from './lab-context'
import { machinesOf } from './virtual-nodes'
import { isUp, type RingPlan } from './ring-plan'
import { portOf } from './state/snapshot-state'

/** `troubles`: a sentence for each folder that could not be read. */
export interface Started {
  nodes: Id[]
  troubles?: string[]
}

/** Starts nodes. Those of `kept` whose folder cannot be used stay on the list, to be restarted when it can. */
export async function startNodes(
  lab: LabContext,
  request: HostRequest<'start'>,
  kept: readonly ManifestNode[] = []
): Promise<Started> {
  const { nodes, troubles = [] } = await lab.host.call('start', request)
  const first = troubles.find(({ code }) => code !== undefined)
  if (nodes.length === 0 && first?.code !== undefined) throw new LabFailure(first.code, first.text)
  if (troubles.length === 0) return { nodes }
  const keysIn = await savedKeys(
    lab,
    troubles.flatMap(({ folder }) => folder ?? [])
  )
  const dead = troubles.flatMap(({ node, code, text: reason }) => {
    const known = code === undefined ? undefined : kept.find(({ id }) => id === node)
    return known === undefined ? [] : [{ ...known, state: 'failed' as const, reason, kept: keysIn.get(node)?.length }]
  })
  await recallSaved(lab, dead)
  const held = new Set((await lab.host.call('records', {})).records.map(({ key }) => key))
  const sentences = troubles.map(({ node, text, code, folder }) => {
    const what = `node ${shortId(node)}${code === undefined ? '' : ' is left out'}: ${text}`
    const alone = folder === undefined ? undefined : keysIn.get(folder)?.filter((key) => !held.has(key)).length
    const sentence = folder === undefined ? what : `${what}; ${missing(alone)}`
    lab.model.emit({ type: 'error', text: sentence, nodes: [node] })
    return sentence
  })
  return { nodes, troubles: sentences }
}

/** How many keys are in a folder that is not used, and nowhere else; undefined where nobody can say. */
function missing(keys: number | undefined): string {
  if (keys === undefined) return 'how many keys are there alone cannot be said'
  if (keys === 0) return 'the other nodes have all its keys'
  return `${plural(keys, 'key')} ${keys === 1 ? 'is' : 'are'} there alone, and out of reach`
}

/** The live keys in folders of nodes that are not up; none is named where nobody can say. */
export async function savedKeys(lab: LabContext, folders: readonly string[]): Promise<ReadonlyMap<string, string[]>> {
  if (folders.length === 0) return new Map()
  const { keys } = await lab.host.call('kept', { folders: [...folders] })
  return new Map(folders.flatMap((folder, i) => (keys[i] == null ? [] : [[folder, keys[i]]])))
}

/** Puts nodes of an earlier run on the list that are not up. */
export async function recallSaved(
  lab: LabContext,
  nodes: readonly (Pick<ManifestNode, 'id' | 'address' | 'port' | 'machine'> &
    Pick<DeadNode, 'state' | 'reason'> & { kept: number | undefined })[]
): Promise<void> {
  const atMs = lab.model.atMs()
  const times = { sinceMs: atMs, startedAtMs: atMs }
  const dead = nodes.map(({ kept, ...node }): DeadNode => {
    const pointers = { predecessor: node.id, successors: [], fingers: [] }
    return { ...node, ...times, ...pointers, ...(kept === undefined ? {} : { kept }) }
  })
  if (dead.length > 0) await lab.host.call('recall', { nodes: dead })
}

/**
 * Brings a ring to where a plan has it: same ids, settings, latency and keys. Nodes and keys that are there already stay as they
 * are; the others get new servers, and new versions of their records.
 */
export async function fillRing(lab: LabContext, verb: string, plan: RingPlan): Promise<Started> {
  const { model } = lab
  const { latency, clock } = plan
  const nodes = plan.nodes.filter(({ id }) => !model.nodes.has(id))
  const held = new Set((await lab.host.call('records', {})).records.map(({ key }) => key))
  const entries = plan.entries.filter(({ key }) => !held.has(key))
  const ids = nodes.filter(isUp).map(({ id }) => id)
  const hung = plan.nodes.filter(({ state }) => state === 'hung').map(({ id }) => id)
  const isThere = nodes.length + entries.length + hung.length + latency.length === 0
  if (isThere && clock.rate === 1 && !clock.paused) return { nodes: [] }
  return lab.act('snapshot.restore', `${verb} ${sizeOf(plan)}`, ids, async () => {
    const dead = nodes.filter((node) => !isUp(node)).map((node) => deadNode(node, model.atMs()))
    if (dead.length > 0) await lab.host.call('recall', { nodes: dead })
    const started =
      ids.length === 0 ? { nodes: [] } : await startNodes(lab, { count: ids.length, ids, machines: machinesOf(nodes) })
    if (entries.length > 0) {
      const title = `Restore ${plural(entries.length, 'key')}`
      checkDone(await startBulk(lab, title, null, { kind: 'entries', entries }, entries.length).ended)
    }
    if (hung.length > 0) await lab.faults.set({ faults: [{ kind: 'hang', nodes: hung }], title: 'hang' })
    if (latency.length > 0) await lab.faults.set({ faults: delaysOf(latency), title: 'latency' })
    if (clock.rate !== 1 || clock.paused) await lab.setClock(clock)
    return started
  })
}

export const sizeOf = ({ nodes, entries }: RingPlan): string =>
  `${plural(nodes.filter(isUp).length, 'node')}, ${plural(entries.length, 'key')}`

/** Its times are those of this lab: it has been down since the ring started. */
function deadNode(node: RingPlan['nodes'][number], atMs: number): DeadNode {
  const { id, address, state, predecessor, successors, fingers, machine } = node
  const pointers = { predecessor, successors, fingers }
  return { id, address, port: portOf(address), state, machine, sinceMs: atMs, startedAtMs: atMs, ...pointers }
}
