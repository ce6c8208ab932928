/** The table of all panels. To add a panel, add an entry. */
import {
  ChartNoAxesColumn,
  ChartNoAxesGantt,
  CircleDot,
  Clapperboard,
  FlaskConical,
  Gauge,
  GraduationCap,
  KeyRound,
  List,
  Unplug,
  Waypoints
} from 'lucide-react'
import type { ComponentType } from 'react'
import { EventsTab } from '../drawer/events-tab'
import { KeysTab } from '../drawer/keys-tab'
import { StatisticsTab } from '../drawer/statistics-tab'
import { FaultsTab } from '../faults/faults-tab'
import { LessonsPanel } from '../lessons/lessons-panel'
import { LoadTab } from '../load/load-tab'
import { NodesTab } from '../nodes/nodes-tab'
import { ScenariosTab } from '../scenarios/scenarios-tab'
import { showAtLeft, showInDrawer } from '../actions/window'
import type { WindowState } from '../state/window-state'
import { TimelineDrawer } from '../timeline/timeline'
import { TracesTab } from '../traces/traces-tab'
import { ExperimentsPanel } from '../experiments/experiments-panel'

export interface Panel {
  id: string
  label: string
  Icon: typeof List
  /** In the format of `comboOf`. */
  shortcut: string
  /** Left of the ring, or in the drawer above the bottom bar. */
  place: 'left' | 'drawer'
  /** The bottom-bar button that it belongs to. The button opens the group's first panel. */
  group: string
  Component: ComponentType<{ isPinned?: boolean }>
}

export const PANELS: readonly Panel[] = [
  {
    id: 'lessons',
    label: 'Lessons',
    Icon: GraduationCap,
    shortcut: 'shift+l',
    place: 'left',
    group: 'Lessons',
    Component: LessonsPanel
  },
  {
    id: 'experiments',
    label: 'Experiments',
    Icon: FlaskConical,
    shortcut: 'shift+e',
    place: 'left',
    group: 'Experiments',
    Component: ExperimentsPanel
  },
  inDrawer('timeline', 'Timeline', ChartNoAxesGantt, '1', 'Timeline', TimelineDrawer),
  inDrawer('nodes', 'Nodes', CircleDot, '5', 'Tables', NodesTab),
  inDrawer('keys', 'Keys', KeyRound, '3', 'Tables', KeysTab),
  inDrawer('events', 'Events', List, '2', 'Tables', EventsTab),
  inDrawer('traces', 'Traces', Waypoints, '6', 'Tables', TracesTab),
  inDrawer('statistics', 'Statistics', ChartNoAxesColumn, '4', 'Statistics', StatisticsTab),
  inDrawer('faults', 'Faults', Unplug, '7', 'Experiments', FaultsTab),
  inDrawer('scenarios', 'Scenarios', Clapperboard, '8', 'Experiments', ScenariosTab),
  inDrawer('load', 'Load', Gauge, '9', 'Experiments', LoadTab)
]

function inDrawer(
  id: string,
  label: string,
  Icon: typeof List,
  shortcut: string,
  group: string,
  Component: Panel['Component']
): Panel {
  return { id, label, Icon, shortcut, place: 'drawer', group, Component }
}

/** The buttons of the bottom bar, in order. */
export const GROUPS: readonly string[] = [...new Set(PANELS.map(({ group }) => group))]

/** The panel that is open at a location, or null. */
export function panelAt(place: Panel['place'], { preferences }: Pick<WindowState, 'preferences'>): Panel | null {
  const { leftPanel, pinnedPanel, drawerPanel, drawerOpen } = preferences
  const id = place === 'left' ? leftPanel || pinnedPanel : drawerOpen ? drawerPanel : ''
  return PANELS.find((panel) => panel.id === id) ?? null
}

/** Opens a panel at its location. */
export const openPanel = ({ id, place }: Panel): void => (place === 'left' ? showAtLeft(id) : showInDrawer(id))
