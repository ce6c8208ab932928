/**
 * The registry of services: protocols that nodes run on demand alongside the ring. A new service adds a line to each
 * table here and in views.ts (ARCHITECTURE.md, "How to add a service").
 */
import { z } from 'zod'
import { nodeName } from '../condition'
import type { NodeRef } from '../types'
import { kademliaOrder, kademliaWords } from './kademlia'
import { raftOrder, raftWords } from './raft'
import { timeOrder, timeWords } from './time'
import type { ServiceWords } from './words'

const ORDERS = { time: timeOrder, kademlia: kademliaOrder, raft: raftOrder } as const

export const SERVICE_WORDS = { time: timeWords, kademlia: kademliaWords, raft: raftWords } as const satisfies {
  [S in ServiceName]: ServiceWords
}

export type ServiceName = keyof typeof ORDERS
export const SERVICES = Object.keys(ORDERS) as ServiceName[]

export type OrderOf<S extends ServiceName> = z.output<(typeof ORDERS)[S]>
export type Order = { [S in ServiceName]: { [K in S]: OrderOf<S> } }[ServiceName]

/** A service command as users write it: `{ "time": { "do": "stop" } }`. Validation errors name the service. */
export const orderSchema = z
  .strictObject(ORDERS)
  .partial()
  .refine((order) => Object.keys(order).length === 1, 'a command names exactly one service') as unknown as z.ZodType<
  Order,
  Order
>

/** A command as a node receives it, with node names resolved to addresses. */
export type PlacedOrder<O> = O extends { nodes: readonly string[] }
  ? Omit<O, 'nodes'> & { readonly nodes: readonly NodeRef[] }
  : O
export interface ServiceOrder<S extends ServiceName = ServiceName> {
  readonly service: S
  readonly order: PlacedOrder<OrderOf<S>>
}

/** A service's reply to a command; its view has the rest. */
export const orderAnswer = z.record(z.string(), z.unknown())
export type OrderAnswer = z.output<typeof orderAnswer>

/** A scenario step that sends a service command to one or more nodes. */
export const orderStep = z
  .strictObject({
    nodes: z.union([nodeName, z.array(nodeName).min(1)]),
    order: orderSchema,
    /** The values that a Raft `get` must return, by name; null for absent. */
    finds: z.record(z.string(), z.string().nullable()).optional()
  })
  .refine(({ order, finds }) => finds === undefined || ('raft' in order && order.raft?.do === 'get'), {
    path: ['finds'],
    message: 'valid only with a Raft get'
  })

/** Splits a command into its service and its body. */
export function partsOf(order: Order): { service: ServiceName; order: OrderOf<ServiceName> } {
  const [[service, what]] = Object.entries(order) as [[ServiceName, OrderOf<ServiceName>]]
  return { service, order: what }
}

/** Whether a command only reads, so that its sender need not know whether it ran. */
export function isReadOnly(order: Order): boolean {
  return ['get', 'find'].includes(partsOf(order).order.do)
}

/** Maps the node names in a command through `find`. */
export function placed<N>(
  order: OrderOf<ServiceName>,
  find: (name: string) => N
): Omit<OrderOf<ServiceName>, 'nodes'> & { nodes?: N[] } {
  return 'nodes' in order ? { ...order, nodes: order.nodes.map(find) } : order
}

/** The names of the predicates of all services. */
export const SERVICE_PREDICATES = Object.values(SERVICE_WORDS).flatMap(({ predicates }) => Object.keys(predicates))
