/** Lets a node on gRPC share a ring with custom nodes and Torus nodes. */
import type { ForeignNodeRef } from '../../../shared/model/types'
import { TorusFacade } from '../../interop/torus/facade'
import { unsupportedMethods } from '../../interop/torus/unsupported'
import { CustomPeers } from '../../rpc/link/custom-peers'
import { Credentials } from '../../rpc/security/credentials'
import type { TorusMethods } from '../../rpc/server/torus-service'
import type { ForeignAdapter, ForeignAdapterDeps, ServedNode } from './platform'

export function foreignAdapter(deps: ForeignAdapterDeps): ForeignAdapter {
  const { self, links, store, clock, hash, credentials } = deps
  const { bits } = links.space
  // Torus nodes have 160-bit ids, so they cannot be on any other ring.
  const speaksTorus = bits === 160
  const custom = new CustomPeers(links.space, credentials ?? Credentials.none, self)
  const torus = new TorusFacade({
    self,
    successors: deps.settings.successors,
    token: deps.torusToken ?? credentials?.token ?? '',
    credentials,
    hash,
    wall: () => clock.wall(),
    onUnnamedValues: (facade) => (store.beside = facade)
  })
  links.others.add(custom)
  if (speaksTorus) links.others.add(torus.translator(links))
  return {
    giveAhead: speaksTorus ? (to, arc, onAnswer) => torus.giveAhead(to, arc, onAnswer) : undefined,
    around: (handlers) => custom.around(handlers),
    torusMethods: (served) => (speaksTorus ? methodsOf(torus, served) : unsupportedMethods(bits)),
    servedChanged: () => {
      if (speaksTorus) torus.servedChanged()
    },
    knows: (address) => custom.knows(address) || torus.detection.isTorus(address),
    all: () => [
      ...custom.all().map((node): ForeignNodeRef => ({ ...node, kind: 'own' })),
      ...torus.detection.all().map((node): ForeignNodeRef => ({ ...node, kind: 'torus' }))
    ],
    close: () => torus.close()
  }
}

function methodsOf(torus: TorusFacade, { node, handler, store, index, httpPort }: ServedNode): TorusMethods {
  const { id } = node.self
  return torus.methods({
    handler,
    store,
    fingers: () => node.beliefs().fingers,
    predecessor: () => node.beliefs().predecessor,
    servedFrom: () => node.beliefs().servedFrom,
    replicas: () => node.replicas,
    leaves: () => node.state === 'leaving',
    keyCount: () => index.ownedBy(id),
    replicaCount: () => index.heldBy(id) - index.ownedBy(id),
    httpPort
  })
}
