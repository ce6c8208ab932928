/** The type of a window command, and the preconditions that can block one. */
import { type Id, nodeLabel } from '../../../shared/ring/ids'
import { LIVE_STATES, type NodeView } from '../../../shared/model/types'
import { chosenNodes } from '../multi-select'
import { readOnlyReason, windowStore } from '../../state/window/lab'
import { confirmMany } from '../bulk'
import { hasEnded } from '../../state/model/members'
import { playerStore } from '../player'
import { toast } from '../window'
import type { WindowState } from '../../state/window/window-state'
import { canDo, type ManyAct } from '../../state/text/bulk'
import { isOffered, NOT_OFFERED } from '../../state/window/offered'

export type Group =
  | 'Nodes'
  | 'Requests'
  | 'Clock'
  | 'View'
  | 'Time'
  | 'Files'
  | 'Help'
  | 'Experiment'
  | 'Lesson'
  | 'Scenario'

export interface Command {
  id: string
  title: string
  group: Group
  /** More words by which the palette finds it: synonyms, and what it is used to watch. */
  keywords?: string
  /** Key combinations in the format of `comboOf`. The first is the one displayed. */
  keys?: readonly string[]
  run: (state: WindowState) => void
  /** Why it cannot run now, or null. */
  blocked?: (state: WindowState) => string | null
}

/** The selected node of the live ring, or null. */
export const selectedNode = (state: WindowState): NodeView | null =>
  state.selection?.kind === 'node' ? (state.live.byId.get(state.selection.id) ?? null) : null

/** Whether the shortcuts for one node, such as X, act on this node. A control names its shortcut only then. */
export const isShortcutTarget = (state: WindowState, id: Id): boolean =>
  selectedNode(state)?.id === id && chosenNodes(state).length === 0

/** Why no command may act on the selection, or null. */
function selectionBlocker(state: WindowState): string | null {
  const view = state.fork !== null ? 'What if' : playerStore.get() !== null ? 'the replay' : null
  return readOnlyReason(state) ?? (view === null ? null : `The live ring is hidden. Close ${view} first.`)
}

/** The node state that an action requires. */
export type NodeNeed = 'live' | 'gone' | 'hung' | 'running'

const NEED_WORDS: Record<NodeNeed, string> = {
  live: 'is not live',
  gone: 'is still up',
  hung: 'is not hung',
  running: 'is not running'
}

/** Whether a node is in the required state. Hung nodes count as live, so that they can be crashed. */
export function meets(node: NodeView, need: NodeNeed): boolean {
  switch (need) {
    case 'live':
      return LIVE_STATES.includes(node.state) || node.state === 'hung' || node.state === 'starting'
    case 'gone':
      return hasEnded(node)
    case 'hung':
      return node.state === 'hung'
    case 'running':
      return node.state === 'running'
  }
}

/** Why the action cannot run on the selected node, or null. */
export const onNode =
  (need: NodeNeed) =>
  (state: WindowState): string | null => {
    const blocker = selectionBlocker(state)
    if (blocker !== null) return blocker
    const node = selectedNode(state)
    if (node === null) return 'No node is selected.'
    return meets(node, need) ? null : `${nodeLabel(node.id)} ${NEED_WORDS[need]}.`
  }

/** Acts on the chosen nodes if there are any, or else on the selected node. */
export const withNodes = (act: ManyAct, one: (id: string) => unknown) => (state: WindowState) => {
  const chosen = chosenNodes(state)
  if (chosen.length > 0) void confirmMany(act, chosen)
  else withNode(one)(state)
}

/** Why the action cannot run on the chosen nodes or the selected node, or null. */
export const onNodes =
  (act: ManyAct, need: NodeNeed) =>
  (state: WindowState): string | null => {
    const chosen = chosenNodes(state)
    if (chosen.length === 0) return onNode(need)(state)
    return (
      selectionBlocker(state) ??
      (chosen.some((node) => canDo(act, node))
        ? null
        : `None of the ${chosen.length} chosen nodes ${need === 'gone' ? 'has ended' : `is ${need}`}.`)
    )
  }

/** Acts on the selected node, if there is one. */
export const withNode = (act: (id: string) => unknown) => (state: WindowState) => {
  const node = selectedNode(state)
  if (node !== null) act(node.id)
}

/** Why the ring cannot take requests, or null. */
export const noNodes = (state: WindowState): string | null =>
  readOnlyReason(state) ?? (state.live.health.live === 0 ? 'Add a node first.' : null)
/** Blocks a command unless a snapshot is open. */
export const noSnapshot = (state: WindowState): string | null =>
  state.snapshot === null ? 'No snapshot is open.' : null

/** Runs a command, or shows why it is blocked. */
export function runCommand(found: Command): void {
  const state = windowStore.get()
  const reason = isOffered(found.id, state) ? (found.blocked?.(state) ?? null) : NOT_OFFERED
  if (reason === null) found.run(state)
  else toast('info', reason)
}
