/** How nodes come to a pool of hosts: each thread has its share of them, and one ring is made of all. */
import type { Id } from '../../../shared/ids'
import type { ViewMember as Founder } from '../../chord/replication/view'
import { LabFailure } from '../failure'
import type { FolderError, BootstrapStep, Handlers, HostRequest } from '../protocol'
import { isFoundedTogether } from '../startup'
import type { HostPool } from './host-pool'
import { isThread, type Thread, type Threads } from './threads'

/** What one thread has to do of a start. */
type Order = Required<Omit<HostRequest<'start'>, 'machines'>> &
  Pick<HostRequest<'start'>, 'machines'> & { index: number }

export function placementCommands(pool: HostPool): Handlers {
  const { threads, processes } = pool
  /** Whoever begins the ring; everybody else joins it. */
  let founding: Promise<unknown> | null = null
  const begin = <T>(first: Promise<T>): Promise<T> => {
    founding = Promise.allSettled([first]).then(() => (founding = null))
    return first
  }
  /** `thread`: null for a process, which is told whom to join by when it starts. */
  const bringUp = async <T>(thread: Thread | null, work: () => Promise<T>): Promise<T> => {
    while (founding !== null) await founding
    const comes = thread === null ? work() : pool.introduce(thread).then(work)
    return pool.live.length > 0 ? comes : begin(comes)
  }
  /** Ids that are on their way, so that two of the same meet in one thread. */
  const coming = new Map<Id, Thread>()
  return {
    add: async (request) => {
      if (request.process === true) return { node: await bringUp(null, () => processes.add(request)) }
      const { id } = request
      const known = id === null ? undefined : (threads.homeOf(id) ?? coming.get(id))
      const thread = known ?? (await threads.open((ordersOf(threads, 1)[0] as Order).index))
      if (id !== null) coming.set(id, thread)
      try {
        return await bringUp(thread, () => thread.host.call('add', request))
      } finally {
        if (id !== null) coming.delete(id)
      }
    },
    restart: async (request) => {
      const home = pool.homeOf(request.node)
      if (!isThread(home)) return { node: await bringUp(null, () => processes.restart(request.node)) }
      const thread = await threads.open(home.index)
      return bringUp(thread, () => thread.host.call('restart', request))
    },
    start: async ({ count, ids, ports = [], machines }) => {
      const taken = ids.find((id, i) => id !== null && (pool.has(id) || ids.indexOf(id) < i))
      if (taken != null) throw new LabFailure('conflict', `duplicate id: ${taken}`)
      pool.reportStarting(count)
      const orders = ordersOf(threads, count, ids, ports).map((order): Order => ({ ...order, machines }))
      const up: Id[] = []
      const troubles: FolderError[] = []
      const bring = async ({ index: place, ...order }: Order): Promise<void> => {
        const thread = await threads.open(place)
        const started = await bringUp(thread, () => thread.host.call('start', order))
        up.push(...started.nodes)
        troubles.push(...(started.troubles ?? []))
      }
      try {
        while (founding !== null) await founding
        if (orders.length > 1 && pool.live.length === 0) {
          // Whoever has records from before is no founder.
          if (isFoundedTogether(count) && !pool.keeps) return { nodes: await begin(foundTogether(pool, orders)) }
          await bring(takeOne(orders[0] as Order))
        }
        const rest = await Promise.allSettled(orders.filter(({ count: left }) => left > 0).map(bring))
        const failed = rest.find((one) => one.status === 'rejected')
        if (failed !== undefined && (up.length === 0 || !isNoneUp(failed.reason))) throw failed.reason
      } finally {
        pool.reportStarting(null)
      }
      return { nodes: up, ...(troubles.length === 0 ? {} : { troubles }) }
    }
  }
}

/** One start as one for each thread, so that all have as many nodes in the end; neighbours in the list go to different ones. */
export function ordersOf(
  threads: Threads,
  count: number,
  ids: readonly (Id | null)[] = [],
  ports: readonly number[] = []
): Order[] {
  const sizes = threads.sizes()
  const orders = sizes.map((_, place): Order => ({ index: place, count: 0, ids: [], ports: [] }))
  for (let i = 0; i < count; i++) {
    const least = sizes.indexOf(Math.min(...sizes))
    const order = orders[least] as Order
    sizes[least] = (sizes[least] as number) + 1
    order.count++
    order.ids.push(ids[i] ?? null)
    order.ports.push(ports[i] ?? 0)
  }
  return orders.filter((order) => order.count > 0)
}

/** Takes the first node out of an order. */
function takeOne(order: Order): Order {
  order.count--
  return { ...order, count: 1, ids: order.ids.splice(0, 1), ports: order.ports.splice(0, 1) }
}

const isNoneUp = (cause: unknown): boolean => cause instanceof LabFailure && cause.message.startsWith('no node came up')

/**
 * A ring that begins with many nodes in several threads: each step is done by all of them before the next one. Resolves to the
 * nodes that serve. All have a server and a place, or none is left.
 */
async function foundTogether(pool: HostPool, orders: readonly Order[]): Promise<Id[]> {
  const all = await Promise.all(orders.map(({ index: place }) => pool.threads.open(place)))
  const inAll = async (stepOf: (order: Order) => BootstrapStep): Promise<Founder[]> => {
    const steps = orders.map((order, i) => (all[i] as Thread).host.call('found', stepOf(order)))
    const answers = await Promise.allSettled(steps)
    const failed = answers.find((one) => one.status === 'rejected')
    if (failed !== undefined) throw failed.reason
    return answers.flatMap((one) => (one.status === 'fulfilled' ? one.value.founders : []))
  }
  try {
    await Promise.all(all.map((thread) => pool.introduce(thread)))
    const founders = await inAll((order) => ({ step: 'bind', ...order }))
    await inAll(() => ({ step: 'place', founders }))
  } catch (cause) {
    await Promise.allSettled(all.map(({ host }) => host.call('found', { step: 'undo' })))
    throw cause
  }
  const up = await inAll(() => ({ step: 'verify' }))
  if (up.length === 0)
    throw new LabFailure('unavailable', `no node came up: 0 of ${orders.reduce((sum, { count }) => sum + count, 0)}`)
  return up.map(({ id }) => id)
}
