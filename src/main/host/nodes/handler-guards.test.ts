import { expect, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
import type { Transport } from '../../chord/ports'
import { Tracing } from '../../chord/tracing'
import type { Refused } from '../../rpc/server/admission'
import { Credentials } from '../../rpc/security/credentials'
import { CustomPeers } from '../../rpc/link/custom-peers'
import { guardHandlers } from './handler-guards'
import type { RpcHandlers } from '../../chord/messages'

const SELF: NodeRef = { id: '1'.repeat(40), address: '127.0.0.1:11' }
const PEER: NodeRef = { id: '9'.repeat(40), address: '127.0.0.1:12' }

/** Guards around a core that logs its calls. `responder` is the node that answers at the peer's address. */
function gateBefore(core: Partial<RpcHandlers>, responder: NodeRef): { answers: RpcHandlers; refused: string[] } {
  const call = () => Promise.resolve({ node: responder, life: 'a1' })
  const refused: string[] = []
  const answers = guardHandlers(core as RpcHandlers, new Tracing(), {
    self: SELF,
    report: () => ({}),
    transport: { call: call as unknown as Transport['call'], isLinked: () => false },
    customPeers: new CustomPeers(SPACE_160, Credentials.none, SELF),
    refused: ({ path, peer, details }: Refused) => refused.push(`${path} ${peer} ${details}`)
  })
  return { answers, refused }
}

test('a notify is handled only if its sender answers at the address that it names', async () => {
  const received: string[] = []
  const core: Partial<RpcHandlers> = {
    notify: ({ node }) => {
      received.push(node.address)
      throw new ChordError('refused', 'it keeps 3 copies')
    }
  }
  const request = { node: PEER, life: 'a1', copies: 3 }
  const genuine = gateBefore(core, PEER)
  await expect(genuine.answers.notify(request, 1000)).rejects.toThrow('it keeps 3 copies')
  expect(genuine.refused).toEqual([`Notify ${PEER.address} it keeps 3 copies`])
  const false_ = gateBefore(core, { ...PEER, id: '8'.repeat(40) })
  expect(await false_.answers.notify(request, 1000)).toEqual({})
  expect([received, false_.refused]).toEqual([[PEER.address], []])
})
