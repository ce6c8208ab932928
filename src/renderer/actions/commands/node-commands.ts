/** Commands that add, select, stop and restart nodes. */
import { IS_IN_TAB } from '../../ui/runtime'
import { readOnlyReason } from '../../state/lab'
import { copyStartLink } from '../links'
import { addNode, crashNode, declareGone, forgetNode, hangNode, leaveNode, restartNode, resumeNode } from '../lab'
import { noReturn, resetLab, returnToParkedRing } from '../parked-ring'
import { toggleFingersOnly } from '../new-ring'
import { setPlacing } from '../../state/place-mode'
import { startUsualRing } from '../settings'
import { openAddAt, openSheet, selectNeighbour } from '../window'
import { chosenNodes } from '../multi-select'
import type { WindowState } from '../../state/window-state'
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
    group: 'Nodes',
    run: () => void addNode({ process: true }),
    blocked: readOnlyReason
  },
  {
    id: 'ring.attach',
    title: 'Attach to a ring of other processes…',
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
  run: () => void copyStartLink({ kind: 'ring' })
}

export const NODE_COMMANDS: readonly Command[] = [
  {
    id: 'node.add',
    title: 'Add node',
    keywords: 'join migration migrate',
    group: 'Nodes',
    keys: ['n'],
    run: () => void addNode(),
    blocked: readOnlyReason
  },
  {
    id: 'node.addMany',
    title: 'Add many nodes…',
    keywords: 'join virtual nodes vnodes machines',
    group: 'Nodes',
    keys: ['shift+n'],
    run: () => openSheet('add-many'),
    blocked: readOnlyReason
  },
  {
    id: 'node.addAt',
    title: 'Add node at a chosen id…',
    group: 'Nodes',
    run: () => openAddAt(),
    blocked: readOnlyReason
  },
  {
    id: 'node.place',
    title: 'Place a node on the ring…',
    group: 'Nodes',
    run: () => setPlacing(true),
    blocked: readOnlyReason
  },
  {
    id: 'lab.start',
    title: 'Start the ring defined in Settings',
    group: 'Nodes',
    run: () => void startUsualRing(),
    blocked: readOnlyReason
  },
  {
    id: 'lab.new',
    title: 'New ring…',
    group: 'Nodes',
    run: () => openSheet('new-ring'),
    blocked: readOnlyReason
  },
  {
    id: 'lab.fingersOnly',
    title: 'Route by fingers only, on or off',
    group: 'Nodes',
    run: () => void toggleFingersOnly(),
    blocked: readOnlyReason
  },
  {
    id: 'key.lookupId',
    title: 'Look up an id…',
    group: 'Nodes',
    run: () => openSheet('look-up'),
    blocked: readOnlyReason
  },
  ...(IS_IN_TAB ? [PAPER_RING_LINK] : PROCESS_COMMANDS),
  {
    id: 'node.next',
    title: 'Next node in ring order',
    group: 'Nodes',
    keys: ['arrowdown'],
    run: () => selectNeighbour(1)
  },
  {
    id: 'node.previous',
    title: 'Previous node in ring order',
    group: 'Nodes',
    keys: ['arrowup'],
    run: () => selectNeighbour(-1)
  },
  {
    id: 'node.crash',
    title: 'Crash selected node',
    keywords: 'kill stop fail remove',
    group: 'Nodes',
    keys: ['x'],
    run: withNodes('crash', crashNode),
    blocked: onNodes('crash', 'live')
  },
  {
    id: 'node.leave',
    title: 'Leave: hand keys over and stop',
    keywords: 'migration migrate graceful remove',
    group: 'Nodes',
    keys: ['v'],
    run: withNodes('leave', leaveNode),
    blocked: onNodes('leave', 'running')
  },
  {
    id: 'node.restart',
    title: 'Restart selected node',
    keywords: 'revive recover',
    group: 'Nodes',
    keys: ['r'],
    run: withNodes('restart', restartNode),
    blocked: onNodes('restart', 'gone')
  },
  {
    id: 'node.hang',
    title: 'Hang or resume selected node',
    keywords: 'freeze unresponsive',
    group: 'Nodes',
    keys: ['h'],
    run: (state) => (isHung(state) ? withNodes('resume', resumeNode)(state) : withNodes('hang', hangNode)(state)),
    blocked: (state) => (isHung(state) ? onNodes('resume', 'hung')(state) : onNodes('hang', 'running')(state))
  },
  {
    id: 'node.declareGone',
    title: 'Declare selected node gone…',
    group: 'Nodes',
    run: withNode(declareGone),
    blocked: onNode('hung')
  },
  {
    id: 'node.forget',
    title: 'Forget selected node',
    group: 'Nodes',
    run: withNode(forgetNode),
    blocked: onNode('gone')
  },
  {
    id: 'lab.return',
    title: 'Return to your ring',
    group: 'Nodes',
    run: () => void returnToParkedRing(),
    blocked: noReturn
  },
  {
    id: 'lab.reset',
    title: 'Reset the lab…',
    keywords: 'clear',
    group: 'Nodes',
    run: resetLab,
    blocked: readOnlyReason
  }
]
