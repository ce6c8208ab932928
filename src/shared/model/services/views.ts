/** What observers see of the services that a node runs. */
import { z } from 'zod'
import { ids, ms } from '../schemas/fields'
import { raftView } from './raft'
import { kademliaView } from './kademlia'
import { timeView } from './time'

/** The state of each service that a node runs. */
export const servicesView = z.strictObject({ time: timeView, kademlia: kademliaView, raft: raftView }).partial()
export type ServicesView = z.output<typeof servicesView>

/** A violated invariant of a service. Invariants that hold are not reported. */
export const serviceViolation = z.strictObject({
  service: servicesView.keyof(),
  predicate: z.string(),
  level: z.enum(['healing', 'broken']),
  nodes: ids,
  sinceMs: ms
})
export type ServiceViolation = z.output<typeof serviceViolation>
