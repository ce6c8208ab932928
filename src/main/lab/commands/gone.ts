/** Gives up a silent node, or the data folder of a stopped one, so that no range waits for it. */
import type { Accepted, Responses } from '../../../shared/api/contract'
import { foldersAwaitedBy, stoppedWithAwaitedFolder } from '../../../shared/model/range-waits'
import { blankView } from '../../../shared/model/node-view'
import type { NodeView } from '../../../shared/model/types'
import { nodeLabel } from '../../../shared/ring/ids'
import { plural } from '../../../shared/util/words'
import { goneRisks } from '../../../shared/wording/restart-wait'
import { LabFailure } from '../../host/protocol/failure'
import type { LabContext } from '../lab-context'
import { findNode, nameOf, notIn } from '../node-lookup'

/** Serves `node.declareGone`. The node need not be listed. */
export async function declareGone(
  lab: LabContext,
  { node: text, confirm }: Accepted<'node.declareGone'>
): Promise<Responses['node.declareGone']> {
  const { model } = lab
  const { silent = [] } = model.health
  const listed = [...model.nodes.values()]
  const stopped = stoppedWithAwaitedFolder(listed)
  const unlisted = [
    ...stopped.map((ref) => blankView(ref, 'crashed', 0)),
    ...silent.map((ref) => blankView(ref, 'hung', 0))
  ].map((view): NodeView => ({ ...view, outside: true }))
  const node = findNode(new Map([...unlisted, ...listed].map((one) => [one.id, one])), text)
  const name = nameOf(node, text)
  const commanded = listed.filter(({ state, outside }) => state === 'running' && outside !== true)
  if (commanded.length === 0)
    throw new LabFailure('conflict', `no running node accepts commands, so none can be notified: ${name}`)
  const isSilent = node.state === 'hung' || silent.some(({ id }) => id === node.id)
  if (!isSilent && !stopped.some(({ id }) => id === node.id)) throw notIn(node, text)
  const declare = isSilent
    ? givingUpNode(lab, node, name, confirm)
    : await givingUpFolder(lab, node, commanded, confirm)
  await lab.act('node.declareGone', `declareGone ${nodeLabel(node.id)}`, [node.id], declare)
  return { node: model.nodes.get(node.id) ?? node }
}

type Declare = () => Promise<unknown>

function givingUpNode(lab: LabContext, node: NodeView, name: string, confirm: boolean): Declare {
  if (confirm) return () => lab.host.call('declareGone', { node: node.id })
  const held = node.outside === true ? 'its keys' : plural(node.keys, 'key')
  throw new LabFailure('confirm', `node may answer again: ${name}; ${held} would be lost unless copied elsewhere`)
}

/** A waiting node makes the checks of `torus-lab gone`, because the lab's list may be out of date. */
async function givingUpFolder(
  lab: LabContext,
  { id }: NodeView,
  commanded: readonly NodeView[],
  confirm: boolean
): Promise<Declare> {
  const [request] = commanded.flatMap((waiting) =>
    foldersAwaitedBy(waiting).flatMap((one) => (one.id === id ? { node: waiting.id, address: one.address } : []))
  )
  if (request === undefined)
    throw new LabFailure('conflict', `no node that waits for its folder accepts commands: ${nodeLabel(id)}`)
  if (confirm) return () => lab.host.call('giveUpFolder', { ...request, confirm })
  const check = await lab.host.call('giveUpFolder', { ...request, confirm })
  // The waiting node counts as serving, although its range is not served.
  const risks = goneRisks(request.address, { ...check, isServing: false })
  throw new LabFailure('confirm', `a range waits for the data folder of ${request.address}. ${risks}`)
}
