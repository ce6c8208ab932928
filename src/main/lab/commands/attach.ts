/** The command that attaches the lab to a ring of other processes. */
import { plural } from '../../../shared/util/words'
import { messageOf } from '../../../shared/util/errors'
import { LabFailure } from '../../host/protocol/failure'
import type { TlsMaterial } from '../../rpc/security/ring-tls'
import { INVALID_TOKEN, trimToken } from '../../util/token-text'
import type { Commands } from './types'
import type { LabContext } from '../lab-context'
import { attach } from '../ring/attached-ring'

/** Matches host:port. `localhost` is rewritten to 127.0.0.1 first, because nodes compare addresses as strings. */
const ADDRESS = /^(?:\[[0-9a-f:.]+\]|[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?):\d{1,5}$/

/** Throws a LabFailure that names the folder. */
function certificateIn({ system }: LabContext, folder: string): TlsMaterial {
  if (system === undefined) throw new LabFailure('conflict', 'this lab cannot attach to other processes')
  try {
    return system.readCertificate(folder)
  } catch (cause) {
    const why = messageOf(cause)
    throw new LabFailure('invalid', `certificate cannot be read: ${folder}: ${why}`)
  }
}

export function attachCommandsOf(lab: LabContext): Commands<'ring'> {
  const { model } = lab
  return {
    'ring.attach': ({ address: typed, token: text, tls: folder }) => {
      const address = typed
        .trim()
        .toLowerCase()
        .replace(/^localhost:/, '127.0.0.1:')
      if (!ADDRESS.test(address)) throw new LabFailure('invalid', `address is not host:port: ${typed}`)
      const token = trimToken(text)
      if (token === null) throw new LabFailure('invalid', INVALID_TOKEN)
      if (model.nodes.size > 0)
        throw new LabFailure('conflict', `lab already has a ring: ${plural(model.nodes.size, 'node')} (reset it first)`)
      const tls = folder.trim() === '' ? undefined : certificateIn(lab, folder.trim())
      const work = async () => {
        const nodes = await attach(lab, { address, token, tls })
        const outside = nodes.filter((node) => node.outside === true)
        return { nodes: nodes.map(({ id }) => id), outside: outside.map(({ id }) => id) }
      }
      const act = () => lab.act('ring.attach', `attach to the ring at ${address}`, [], work)
      return lab.ring.enter(`attaching to ${address}`, act, 'yields')
    }
  }
}
