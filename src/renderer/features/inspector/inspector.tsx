import type { ComponentType } from 'react'
import type { ServiceName } from '../../../shared/model/services/registry'
import { chosenNodes } from '../../actions/multi-select'
import { shallowEqual, useWindow } from '../../state/window/lab'
import type { Selection } from '../../state/window/window-state'
import { EventInspector } from './event-inspector'
import { KeyInspector } from './key-inspector'
import { LookupInspector } from './lookup-inspector'
import { MultiInspector } from './multi-inspector'
import { NodeInspector } from './node-inspector'

interface InspectorProps {
  short: boolean
  icons: boolean
  /** Shows a selected service, whose panel belongs to another feature. */
  ServicePanel: ComponentType<{ service: ServiceName }>
}

/** Shows the details of the pinned or selected item. */
export function Inspector({ short, icons, ServicePanel }: InspectorProps) {
  const selection = useWindow((state) => state.pinned ?? state.selection)
  const chosen = useWindow(chosenNodes, shallowEqual)
  const pinned = useWindow((state) => state.pinned !== null)
  if (!pinned && chosen.length > 0) return <MultiInspector nodes={chosen} icons={icons} />
  if (selection === null) return null
  if (selection.kind === 'service') return <ServicePanel service={selection.service} />
  return <Chosen selection={selection} short={short} icons={icons} />
}

function Chosen({ selection, short, icons }: { selection: Selection; short: boolean; icons: boolean }) {
  switch (selection.kind) {
    case 'node':
      return <NodeInspector id={selection.id} short={short} icons={icons} />
    case 'key':
      return <KeyInspector key={selection.key} name={selection.key} id={selection.id} />
    case 'lookup':
      return <LookupInspector lookup={selection.lookup} own={selection.own} />
    case 'event':
      return <EventInspector event={selection.event} />
  }
}
