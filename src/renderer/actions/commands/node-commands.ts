/** Commands that add, select, stop and restart nodes. */
import { IS_IN_TAB } from '../../ui/runtime'
import { readOnlyReason } from '../../state/window/lab'
import { hasEnded } from '../../state/model/members'
import { PAPERS_RING } from '../../state/text/listed-ring'
import { copyStartLink } from '../links'
import { copyRingLink, noRingLink } from '../ring-link'
import {
  addNode,
  crashNode,
  declareGone,
  forgetNode,
  hangNode,
  isFolderAwaited,
  leaveNode,
  restartNode,
  resumeNode
} from '../lab'
import { noReturn, resetLab, returnToParkedRing } from '../parked-ring'
import { toggleFingersOnly } from '../new-ring'
import { setPlacing } from '../../state/stage/place-mode'
import { startUsualRing } from '../settings'
import { openAddAt, openSheet, selectNeighbour } from '../window'
import { chosenNodes } from '../multi-select'
import type { WindowState } from '../../state/window/window-state'
import { type Command, onNode, onNodes, selectedNode, withNode, withNodes } from './command'

/** Whether the selected node is hung or, with several chosen, whether one is hung and none is running. */
const isHung = (state: WindowState): boolean => {
  const chosen = chosenNodes(state)
  return chosen.length > 0
    ? chosen.every((node) => node.state !== 'running') && chosen.some((node) => node.state === 'hung')
    : selectedNode(state)?.state === 'hung'
}

const PROCESS_COMMANDS: readonly Command[] = [
  {
    id: 'node.addProcess',
    title: 'Add node in a separate process',
    keywords: 'new real pid',
    group: 'Nodes',
    run: () => void addNode({ process: true }),
    blocked: readOnlyReason
  },
  {
    id: 'ring.attach',
    title: 'Attach to a ring of other processes…',
    keywords: 'connect remote existing cluster',
    group: 'Nodes',
    run: () => openSheet('attach'),
    blocked: readOnlyReason
  }
]

const PAPER_RING_LINK: Command = {
  id: 'link.paperRing',
  title: 'Copy a link that starts the paper’s ring',
  keywords: 'small share',
  group: 'Nodes',
  run: () => void copyStartLink({ kind: 'ring', ring: PAPERS_RING })
}

export const NODE_COMMANDS: readonly Command[] = [
  {
    id: 'node.add',
    title: 'Add node',
    keywords: 'join migration migrate new create spawn peer server',
    group: 'Nodes',
    keys: ['n'],
    run: () => void addNode(),
    blocked: readOnlyReason
  },
  {
    id: 'node.addMany',
    title: 'Add many nodes…',
    keywords: 'join virtual nodes vnodes machines new create multiple several more grow',
    group: 'Nodes',
    keys: ['shift+n'],
    run: () => openSheet('add-many'),
    blocked: readOnlyReason
  },
  {
    id: 'node.addAt',
    title: 'Add node at a chosen id…',
    keywords: 'new join specific position',
    group: 'Nodes',
    run: () => openAddAt(),
    blocked: readOnlyReason
  },
  {
    id: 'node.place',
    title: 'Place a node on the ring…',
    keywords: 'add click position',
    group: 'Nodes',
    run: () => setPlacing(true),
    blocked: readOnlyReason
  },
  {
    id: 'lab.start',
    title: 'Start the ring defined in Settings',
    keywords: 'default run launch',
    group: 'Nodes',
    run: () => void startUsualRing(),
    blocked: (state) =>
      readOnlyReason(state) ?? (state.live.nodes.every(hasEnded) ? null : 'A ring is already running.')
  },
  {
    id: 'lab.new',
    title: 'New ring…',
    keywords: 'create small paper example bits textbook exercise list',
    group: 'Nodes',
    run: () => openSheet('new-ring'),
    blocked: readOnlyReason
  },
  {
    id: 'link.ring',
    title: 'Copy link to this ring',
    keywords: 'small class exercise url address',
    group: 'Nodes',
    run: () => void copyRingLink(),
    blocked: noRingLink
  },
  {
    id: 'lab.fingersOnly',
    title: 'Route by fingers only, on or off',
    keywords: 'routing paper',
    group: 'Nodes',
    run: () => void toggleFingersOnly(),
    blocked: readOnlyReason
  },
  {
    id: 'key.lookupId',
    title: 'Look up an id…',
    keywords: 'lookup find successor owner route',
    group: 'Nodes',
    run: () => openSheet('look-up'),
    blocked: readOnlyReason
  },
  ...(IS_IN_TAB ? [PAPER_RING_LINK] : PROCESS_COMMANDS),
  {
    id: 'node.next',
    title: 'Next node in ring order',
    keywords: 'select successor clockwise',
    group: 'Nodes',
    keys: ['arrowdown'],
    run: () => selectNeighbour(1)
  },
  {
    id: 'node.previous',
    title: 'Previous node in ring order',
    keywords: 'select predecessor counterclockwise',
    group: 'Nodes',
    keys: ['arrowup'],
    run: () => selectNeighbour(-1)
  },
  {
    id: 'node.crash',
    title: 'Crash selected node',
    keywords: 'kill stop fail remove delete destroy terminate failure',
    group: 'Nodes',
    keys: ['x'],
    run: withNodes('crash', crashNode),
    blocked: onNodes('crash', 'live')
  },
  {
    id: 'node.leave',
    title: 'Leave: hand keys over and stop',
    keywords: 'migration migrate graceful remove node exit quit shutdown shut down depart',
    group: 'Nodes',
    keys: ['v'],
    run: withNodes('leave', leaveNode),
    blocked: onNodes('leave', 'running')
  },
  {
    id: 'node.restart',
    title: 'Restart selected node',
    keywords: 'revive recover reboot rejoin bring back',
    group: 'Nodes',
    keys: ['r'],
    run: withNodes('restart', restartNode),
    blocked: onNodes('restart', 'gone')
  },
  {
    id: 'node.hang',
    title: 'Hang or resume selected node',
    keywords: 'freeze unresponsive pause suspend unfreeze',
    group: 'Nodes',
    keys: ['h'],
    run: (state) => (isHung(state) ? withNodes('resume', resumeNode)(state) : withNodes('hang', hangNode)(state)),
    blocked: (state) => (isHung(state) ? onNodes('resume', 'hung')(state) : onNodes('hang', 'running')(state))
  },
  {
    id: 'node.declareGone',
    title: 'Declare selected node gone…',
    keywords: 'dead evict',
    group: 'Nodes',
    run: withNode(declareGone),
    blocked: (state) => onNode(isFolderAwaited(state.live, selectedNode(state)?.id ?? '') ? 'gone' : 'hung')(state)
  },
  {
    id: 'node.forget',
    title: 'Forget selected node',
    keywords: 'delete remove dead crashed',
    group: 'Nodes',
    run: withNode(forgetNode),
    blocked: onNode('gone')
  },
  {
    id: 'lab.return',
    title: 'Return to your ring',
    keywords: 'exit quit close lesson back',
    group: 'Nodes',
    run: () => void returnToParkedRing(),
    blocked: noReturn
  },
  {
    id: 'lab.reset',
    title: 'Reset the lab…',
    keywords: 'clear wipe erase delete everything all ring start over',
    group: 'Nodes',
    run: resetLab,
    blocked: readOnlyReason
  }
]
