/** How a viewer of a shared lab asks for a walkthrough, and the packed form in which it arrives. */
import type { NodeView } from '../model/types'
import type { Step, Subject, Walkthrough } from './types'

/** The command, for viewers only, that returns a walkthrough which the lab has built. */
export const WALKTHROUGH_COMMAND = 'walkthrough.read'

/** `known` is the version that the viewer already has. */
export interface WalkthroughRequest {
  subject: Subject
  known?: string | undefined
}

/** `walkthrough` is absent if the viewer has this version. */
export interface WalkthroughAnswer {
  version: string
  walkthrough?: PackedWalkthrough
}

/** A walkthrough whose steps refer to node views by index. Most views are the same in all steps. */
interface PackedWalkthrough extends Omit<Walkthrough, 'steps'> {
  views: NodeView[]
  steps: (Omit<Step, 'nodes'> & { nodes: number[] })[]
}

export function packWalkthrough(walkthrough: Walkthrough): PackedWalkthrough {
  const indexes = new Map<NodeView, number>()
  const indexOf = (view: NodeView): number => indexes.get(view) ?? indexes.set(view, indexes.size).size - 1
  const steps = walkthrough.steps.map((step) => ({ ...step, nodes: step.nodes.map(indexOf) }))
  return { ...walkthrough, steps, views: [...indexes.keys()] }
}

export function unpackWalkthrough({ views, steps, ...rest }: PackedWalkthrough): Walkthrough {
  return { ...rest, steps: steps.map((step) => ({ ...step, nodes: step.nodes.map((at) => views[at] as NodeView) })) }
}
