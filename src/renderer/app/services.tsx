/** The UI of each service that nodes run on top of Chord: its panel and its layer on the ring. */
import type { ComponentType } from 'react'
import type { ServiceName } from '../../shared/model/services/registry'
import { ClocksLayer } from '../features/clocks/clocks-layer'
import { ClocksPanel } from '../features/clocks/clocks-panel'
import { KademliaLayer } from '../features/kademlia/kademlia-layer'
import { KademliaPanel } from '../features/kademlia/kademlia-panel'
import { GroupLayer } from '../features/raft/group-layer'
import { GroupPanel } from '../features/raft/group-panel'
import type { PlacedRing } from '../picture/figure/ring-model'
import { useWindow } from '../state/window/lab'

interface ServicePart {
  readonly Panel: ComponentType
  readonly Layer: ComponentType<{ ring: PlacedRing }>
}

const PARTS: Readonly<Record<ServiceName, ServicePart>> = {
  time: { Panel: ClocksPanel, Layer: ClocksLayer },
  kademlia: { Panel: KademliaPanel, Layer: KademliaLayer },
  raft: { Panel: GroupPanel, Layer: GroupLayer }
}

/** The panel of a service. */
export function ServicePanel({ service }: { service: ServiceName }) {
  const { Panel } = PARTS[service]
  return <Panel />
}

/** The ring layer of the service whose panel is open. */
export function ServiceLayer({ ring }: { ring: PlacedRing }) {
  const service = useWindow(({ pinned }) => (pinned?.kind === 'service' ? pinned.service : null))
  if (service === null) return null
  const { Layer } = PARTS[service]
  return <Layer ring={ring} />
}
