/** Choosing several nodes in the window; nothing here asks the lab. */
import type { Id } from '../../shared/ids'
import type { NodeView } from '../../shared/model'
import { pickOnRing, wantedOnRing } from '../state/quiz-pick'
import { between, choiceOf, clockwiseThrough, NO_CHOICE, toggled } from '../state/multi-select'
import { labNowMs, shownLab, windowStore } from '../state/lab'
import { isOnRing } from '../state/members'
import { select, selectNode } from './window'
import type { WindowState } from '../state/window-state'

/** The chosen nodes that are still on the list, in ring order; empty while fewer than two are. */
export function chosenNodes(state: WindowState): readonly NodeView[] {
  if (state.chosen.size === 0) return NOBODY
  const nodes = shownLab(state).nodes.filter((node) => state.chosen.has(node.id))
  return nodes.length < 2 ? NOBODY : nodes
}
const NOBODY: readonly NodeView[] = []

/** The nodes that can be chosen, in ring order: those that the ring shows. */
export const ringIds = (state: WindowState = windowStore.get()): Id[] =>
  shownLab(state).nodes.flatMap((node) => (isOnRing(node, labNowMs(state)) ? [node.id] : []))
const selectedId = ({ selection }: WindowState): Id | null => (selection?.kind === 'node' ? selection.id : null)

/** Chooses these nodes; one of them alone is selected, and none clears the choice. */
export function choose(ids: readonly Id[]): void {
  const [only] = ids
  if (ids.length === 1 && only !== undefined) return selectNode(only)
  // Nothing can be done to strangers.
  const { byId } = shownLab(windowStore.get())
  windowStore.update((state) => ({
    ...state,
    chosen: choiceOf(ids.filter((id) => byId.has(id)))
  }))
}

/** Takes a node into the choice, or out of it. */
export function toggleChosen(id: Id): void {
  const state = windowStore.get()
  const next = toggled(state.chosen, selectedId(state), id)
  select(next.selected === null ? null : { kind: 'node', id: next.selected })
  if (next.ids.length > 1) choose(next.ids)
}

/** Chooses from the selected node to `id`: as the list stands, or clockwise around the ring. */
export function chooseTo(id: Id, way: 'list' | 'ring', ids: readonly Id[] = ringIds()): void {
  const from = selectedId(windowStore.get())
  if (from === null) return selectNode(id)
  choose(way === 'list' ? between(ids, from, id) : clockwiseThrough(ids, from, id))
}

/** Chooses every node of the ring that is shown. */
export const chooseAll = (): void => choose(ringIds())

/** Chooses the nodes that were not, and lets go of the others. */
export function chooseOthers(): void {
  const state = windowStore.get()
  const selected = selectedId(state)
  const now = state.chosen.size > 0 ? state.chosen : new Set(selected === null ? [] : [selected])
  const others = ringIds().filter((id) => !now.has(id))
  select(null)
  choose(others)
}

/** Chooses all places of a machine: what one of them knows is not the point then. */
export function chooseMachine(name: string): void {
  select(null)
  choose(shownLab(windowStore.get()).nodes.flatMap(({ id, machine }) => (machine === name ? [id] : [])))
}

/** Lets go of all chosen nodes; what is selected stays so. */
export const clearChoice = (): void =>
  windowStore.update((state) => (state.chosen.size === 0 ? state : { ...state, chosen: NO_CHOICE }))

/** What a click on a node means with the keys that are held. */
export function clickNode(
  id: Id,
  keys: { ctrlKey: boolean; metaKey: boolean; shiftKey: boolean },
  way: 'list' | 'ring',
  ids?: readonly Id[]
): void {
  if (wantedOnRing() === 'node') pickOnRing(id)
  else if (keys.ctrlKey || keys.metaKey) toggleChosen(id)
  else if (keys.shiftKey) chooseTo(id, way, ids)
  else selectNode(id)
}
