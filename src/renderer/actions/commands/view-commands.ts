/** Commands that affect only the window. */
import { copyLink } from '../links'
import { togglePresenting } from '../../state/window/presentation'
import { stage } from '../../state/stage/stage-handle'
import { openSheet, prefer, setLayer, showInDrawer, showInspectorTab, toggleSpacing, toggleTheme } from '../window'
import { SERVICE_WORDS, SERVICES, type ServiceName } from '../../../shared/model/services/registry'
import { showService } from '../service'
import { openAndFocus } from '../../ui/focus'
import type { Command } from './command'

const SERVICE_KEYWORDS: Readonly<Record<ServiceName, string>> = {
  raft: 'raft consensus election leader log',
  kademlia: 'kademlia xor',
  time: 'time sync ntp drift'
}

export const VIEW_COMMANDS: readonly Command[] = [
  {
    id: 'view.palette',
    title: 'Search or run a command',
    keywords: 'palette find',
    group: 'View',
    keys: ['ctrl+k'],
    run: () => openSheet('palette')
  },
  {
    id: 'view.settings',
    title: 'Settings…',
    keywords: 'preferences options config configuration replicas replication factor copies quorum consistency port',
    group: 'View',
    keys: ['ctrl+,'],
    run: () => openSheet('settings')
  },
  {
    id: 'view.filter',
    title: 'Filter nodes',
    keywords: 'find search',
    group: 'View',
    keys: ['/'],
    run: () => openAndFocus(() => showInDrawer('nodes'), '#node-filter')
  },
  {
    id: 'view.present',
    title: 'Presentation mode, on or off',
    keywords: 'projector fullscreen full screen slides lecture large bigger text font',
    group: 'View',
    keys: ['shift+p'],
    run: togglePresenting
  },
  {
    id: 'view.theme',
    title: 'Switch theme',
    keywords: 'dark light mode night colour color appearance',
    group: 'View',
    keys: ['t'],
    run: toggleTheme
  },
  {
    id: 'view.spacing',
    title: 'True angle or even spacing',
    keywords: 'layout spread nodes evenly overlap',
    group: 'View',
    keys: ['a'],
    run: toggleSpacing
  },
  {
    id: 'view.zoomIn',
    title: 'Zoom in',
    keywords: 'bigger larger magnify',
    group: 'View',
    keys: ['+', '='],
    run: () => stage()?.zoomIn()
  },
  {
    id: 'view.zoomOut',
    title: 'Zoom out',
    keywords: 'smaller',
    group: 'View',
    keys: ['-'],
    run: () => stage()?.zoomOut()
  },
  {
    id: 'view.fit',
    title: 'Fit ring to window',
    keywords: 'reset zoom centre center',
    group: 'View',
    keys: ['0'],
    run: () => stage()?.fit()
  },
  ...(['node', 'keys', 'rpcs', 'history'] as const).map((tab, i): Command => ({
    id: `view.inspector.${tab}`,
    title: `Selected node: ${['Node', 'Keys', 'Calls', 'History'][i] ?? tab}`,
    keywords:
      ['inspect details finger table successor list', 'inspect data', 'inspect rpc messages', 'inspect log'][i] ?? '',
    group: 'View',
    keys: [`alt+${i + 1}`],
    run: () => showInspectorTab(tab)
  })),
  {
    id: 'view.invariants',
    title: 'Show invariants',
    keywords: 'health check correctness predicates',
    group: 'View',
    keys: ['i'],
    run: () => openSheet('invariants')
  },
  {
    id: 'view.link',
    title: 'Copy link to the selection',
    keywords: 'url share',
    group: 'View',
    run: () => void copyLink(),
    blocked: (state) => (state.selection === null && state.pinned === null ? 'Nothing is selected.' : null)
  },
  ...(['fingers', 'successors', 'predecessors', 'keys', 'traffic', 'maintenance', 'arcs'] as const).map(
    (layer): Command => ({
      id: `view.layer.${layer}`,
      title: `Layer: ${layer}, show or hide`,
      group: 'View',
      run: (state) => setLayer(layer, !state.preferences.layers[layer])
    })
  ),
  ...SERVICES.map((service): Command => ({
    id: `view.service.${service}`,
    title: `Show ${SERVICE_WORDS[service].noun}`,
    keywords: SERVICE_KEYWORDS[service],
    group: 'View',
    run: () => showService(service)
  })),
  {
    id: 'view.drawer',
    title: 'Show or hide the drawer',
    keywords: 'bottom panel',
    group: 'View',
    run: (state) => prefer({ drawerOpen: !state.preferences.drawerOpen })
  }
]
