/** Explains one change on a ring of a student's program: what changed and on which message, without pseudocode. */
import type { Recorded } from '../events'
import { clockwiseFrom, type Id, nodeLabel } from '../ids'
import { programCaption } from '../program-caption'
import { pointerScene, successorList } from './close-ups'
import type { Script } from './script'
import { unique } from './words'

/** Adds the step for a request's answer or for a change of pointers. */
export function programStep(script: Script, events: readonly Recorded[]): void {
  const [event] = events as [Recorded]
  if (event.type === 'lookup') {
    const { what, why, nodes } = programCaption(event)
    const scene = { marked: nodes, route: event.lookup }
    return script.add({ id: 'answer', title: 'A request ends', what, why, scene, code: null })
  }
  if (!('node' in event)) return
  script.apply(events)
  const { node } = event
  const calls = script.causeOf(event)
  const [call] = calls
  const why =
    call === undefined
      ? ''
      : call.to === node
        ? `It was handling “${call.method}” from ${nodeLabel(call.from)}.`
        : `Its “${call.method}” call to ${nodeLabel(call.to)} had just ${call.ok ? 'been answered' : 'failed'}.`
  const step = { id: 'change', why, code: null, calls }
  const name = nodeLabel(node)
  const others = (ids: readonly (Id | undefined)[]): Id[] =>
    unique(ids.filter((id): id is Id => id !== undefined && id !== node)).sort(clockwiseFrom(node))
  const shown = { subject: node, changes: events, message: call }
  if (event.type === 'predecessor-changed') {
    const { before, after } = event
    const what =
      after === node ? `${name} clears its predecessor.` : `${name} takes ${nodeLabel(after)} as its predecessor.`
    const scene = pointerScene(script, { ...shown, nodes: [...others([before, after]), node] })
    script.add({ ...step, title: 'A predecessor changes', what, scene })
  } else if (event.type === 'successors-changed') {
    const { before, after } = event
    const what = `${name} sets its successor list to [${after.map(nodeLabel).join(', ')}].`
    const list = successorList(script, node, before)
    const scene = pointerScene(script, { ...shown, nodes: [node, ...others([before[0], after[0]])], list })
    script.add({ ...step, title: 'A successor list changes', what, scene })
  } else {
    const scene = { marked: [node], fingers: { node, chosen: null } }
    script.add({ ...step, title: 'Fingers change', what: `${name} updates its finger table.`, scene })
  }
}
