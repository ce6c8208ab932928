/** Checks the models of the tables and of a key's panel at every frame, against the picture and the ring. */
import type { Truth } from '../../src/main/lab/test/oracle/truth'
import type { Watcher } from '../../src/main/lab/test/oracle/watcher'
import { applyUpdate, EMPTY_LAB, type LabView } from '../../src/renderer/state/model/lab-view'
import { ownerOfKey, roleOfCopy } from '../../src/renderer/state/model/ownership'
import { withoutReplacedClaims } from '../../src/shared/model/claims'
import { closeUpOf } from '../../src/shared/narration/close-up'
import { type Id, inArc, nodeLabel } from '../../src/shared/ring/ids'
import { stateSummary } from '../../src/renderer/state/text/node-status'

/** Folds each batch as the window does, and adds what its panels would get wrong to the watcher's errors. */
export function watchPanels({ lab, present, errors }: Watcher): void {
  let view = EMPTY_LAB
  lab.subscribe((update) => {
    view = applyUpdate(view, update, 0).view
    if (update.kind !== 'batch' || errors.size > 0) return
    const found = (view.followed ?? []).flatMap(({ id }) => ownerErrors(view, id, present))
    if (update.nodes.length > 0) found.push(...countErrors(view, present), ...leaveErrors(view, present))
    for (const error of found) errors.add(`${error} | panels at ${Math.round(update.atMs)} ms`)
  })
}

const labelOf = (id: Id | null): string => (id === null ? 'none' : nodeLabel(id))

function ownerErrors(view: LabView, keyId: Id, truth: Truth): string[] {
  const owner = ownerOfKey(view, keyId)
  const narration = view.clock.slow?.narration
  if (narration?.keys == null || narration.members.length === 0 || !inArc(narration.start, keyId, narration.subject)) {
    const hasView = owner === null || truth.viewsAt(keyId).some(({ members }) => members[0] === owner)
    return hasView ? [] : [`${labelOf(owner)} is named as the owner, but has coordinated no view of the key`]
  }
  const { columns } = closeUpOf(narration)
  // An owner to which records are on their way is labelled as receiving.
  const receiver = columns.find(
    ({ node, role }) => role === 'receiving' && node === owner && node === narration.members[0]
  )
  const drawn = (columns.find(({ role, tone }) => role?.endsWith('owner') && tone !== 'bad') ?? receiver)?.node ?? null
  return [
    ...(owner === drawn ? [] : [`the owner is ${labelOf(owner)}, but ${labelOf(drawn)} in the close-up`]),
    // This checks only that the panel follows the close-up. `rangeErrors` checks the close-up's roles against the ring.
    ...columns.flatMap(({ node, role = '' }) => {
      const listed = /(owner|replica|(new|old|spare) copy)$/.test(role) ? roleOfCopy(view, keyId, node) : role
      return listed === role ? [] : `${nodeLabel(node)} is listed as "${listed}", but drawn as "${role}"`
    })
  ]
}

/** A node's panel must not say that it handed over keys that were lost when it left. */
function leaveErrors({ nodes }: LabView, truth: Truth): string[] {
  return nodes.flatMap((node) => {
    const words = node.state === 'left' ? stateSummary(node, undefined, [], 0) : ''
    const hasLost = () =>
      truth.had('keys-lost', (e) => e.node === node.id && e.cause !== 'hung' && e.atMs > node.startedAtMs)
    return words.includes('handed over') && hasLost() ? `${nodeLabel(node.id)}: ${words}` : []
  })
}

function countErrors({ nodes, keys, settings }: LabView, truth: Truth): string[] {
  const rows = withoutReplacedClaims(nodes, keys)
  // With one copy, both sides of a partition may own a key, until some time after it has healed.
  if (settings.replicas === 1 && truth.had('health-changed', ({ sides = [] }) => sides.length > 0)) return []
  const owned = rows.reduce((sum, node) => sum + node.keys, 0)
  return [
    ...(owned <= keys ? [] : [`the nodes own ${owned} of ${keys} keys`]),
    ...rows.flatMap((node) =>
      node.views?.length === 0 && node.keys > 0 ? `${nodeLabel(node.id)} owns keys, but no range` : []
    )
  ]
}
