/**
 * Protocols that nodes run beside the ring, once somebody asks for one: what can be ordered of each, what is shown of it, and
 * its words. A new service is a line in each of these tables (ARCHITECTURE.md, "How to add a service").
 */
import { z } from 'zod'
import { nodeName } from './formats/condition'
import type { NodeRef } from './model'
import { kademliaOrder, kademliaWords } from './services/kademlia'
import { raftOrder, raftWords } from './services/raft'
import { timeOrder, timeWords } from './services/time'
import type { ServiceWords } from './services/words'

const ORDERS = { time: timeOrder, kademlia: kademliaOrder, raft: raftOrder } as const

export const SERVICE_WORDS = { time: timeWords, kademlia: kademliaWords, raft: raftWords } as const satisfies {
  [S in ServiceName]: ServiceWords
}

export type ServiceName = keyof typeof ORDERS
export const SERVICES = Object.keys(ORDERS) as ServiceName[]

export type OrderOf<S extends ServiceName> = z.output<(typeof ORDERS)[S]>
export type Order = { [S in ServiceName]: { [K in S]: OrderOf<S> } }[ServiceName]

/** An order as people, files and programs write it: `{ "time": { "do": "stop" } }`. What is wrong with one is said of its service. */
export const orderSchema = z
  .strictObject(ORDERS)
  .partial()
  .refine((order) => Object.keys(order).length === 1, 'an order is for one service') as unknown as z.ZodType<
  Order,
  Order
>

/** The same as a node gets it: the nodes that it names are known by their addresses. */
export type PlacedOrder<O> = O extends { nodes: readonly string[] }
  ? Omit<O, 'nodes'> & { readonly nodes: readonly NodeRef[] }
  : O
export interface ServiceOrder<S extends ServiceName = ServiceName> {
  readonly service: S
  readonly order: PlacedOrder<OrderOf<S>>
}

/** What a service answers to an order; its view says the rest. */
export const orderAnswer = z.record(z.string(), z.unknown())
export type OrderAnswer = z.output<typeof orderAnswer>

/** What one or several nodes are asked for in a file. */
export const orderStep = z
  .strictObject({
    nodes: z.union([nodeName, z.array(nodeName).min(1)]),
    order: orderSchema,
    /** Names and the values that the `get` of a group has to answer with; null for none. */
    finds: z.record(z.string(), z.string().nullable()).optional()
  })
  .refine(({ order, finds }) => finds === undefined || ('raft' in order && order.raft?.do === 'get'), {
    path: ['finds'],
    message: 'goes with the get of a group'
  })

/** The service that an order is for, and what it says. */
export function partsOf(order: Order): { service: ServiceName; order: OrderOf<ServiceName> } {
  const [[service, what]] = Object.entries(order) as [[ServiceName, OrderOf<ServiceName>]]
  return { service, order: what }
}

/** An order with the nodes that it names in other words. */
export function placed<N>(
  order: OrderOf<ServiceName>,
  find: (name: string) => N
): Omit<OrderOf<ServiceName>, 'nodes'> & { nodes?: N[] } {
  return 'nodes' in order ? { ...order, nodes: order.nodes.map(find) } : order
}

/** Names of all predicates of services. */
export const SERVICE_PREDICATES = Object.values(SERVICE_WORDS).flatMap(({ predicates }) => Object.keys(predicates))
