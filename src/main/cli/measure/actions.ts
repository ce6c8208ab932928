/** Which fields of a step act on the ring. */
import { scenarioSchema, type ScenarioStep } from '../../../shared/formats/scenario'

/** The fields that time, describe or check a step, or that adjust one of its actions. */
const NOT_ACTIONS: readonly string[] = [
  ...(['at', 'after', 'when', 'withinMs', 'wait', 'caption', 'expect'] satisfies (keyof ScenarioStep)[]),
  ...(['places', 'ttlSeconds', 'from', 'consistency', 'valueBytes', 'forMs', 'flap'] satisfies (keyof ScenarioStep)[])
]

/** Whether a field of a step is an action, such as `crash`. */
export const isAction = (field: string): boolean =>
  field in scenarioSchema.shape.steps.element.shape && !NOT_ACTIONS.includes(field)
