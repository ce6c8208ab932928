/** Attaches the lab to a ring that other programs run. */
import type { NodeView } from '../../../shared/model/types'
import type { HostRequest } from '../../host/protocol/operations'
import type { LabContext } from '../lab-context'

/** How many addresses are tried. Each one that is silent takes seconds. */
const MAX_CONTACTS = 4

/** Returns the nodes of the ring. */
export async function attach(lab: LabContext, attachment: HostRequest<'attach'>): Promise<NodeView[]> {
  const { nodes, settings } = await lab.host.call('attach', attachment)
  lab.checkRing('attach')
  lab.model.setSettings(settings)
  lab.ring.attachment = attachment
  return nodes
}

/** Attaches as before or, if that node has gone since, through another of `nodes`. Throws the first failure. */
export async function attachAgain(
  lab: LabContext,
  attachment: HostRequest<'attach'>,
  nodes: readonly NodeView[]
): Promise<NodeView[]> {
  const others = nodes.filter(({ state }) => state === 'running').map(({ address }) => address)
  const failures: unknown[] = []
  for (const address of [...new Set([attachment.address, ...others])].slice(0, MAX_CONTACTS)) {
    try {
      return await attach(lab, { ...attachment, address })
    } catch (cause) {
      failures.push(cause)
    }
  }
  throw failures[0]
}
