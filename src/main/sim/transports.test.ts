/** The transports that pass objects keep the same contract as links. */
import type { Handler } from '../chord/ports'
import { FaultTable } from '../faults/table'
import { transportContract, type TransportPair } from '../rpc/test/transport-contract'
import { SimClock } from './clock'
import { MemoryNetwork } from './memory-network'
import { SimNetwork } from './network'
import { Process } from './process'
import { SimRandom } from './random'
import { TraceHash } from './trace-hash'
import { SimTransport } from './transport'

const A = { id: '1'.repeat(40), address: 'a' }
const B = { id: '9'.repeat(40), address: 'b' }

function on(clock: SimClock): Omit<TransportPair, 'a' | 'b'> {
  return {
    clock,
    dead: { id: 'c'.repeat(40), address: 'c' },
    close: async () => undefined,
    run: async (work) => {
      let isOver = false
      const end = (): boolean => (isOver = true)
      work.then(end, end)
      if (!(await clock.run(60_000, () => isOver))) throw new Error('work did not settle')
      return work
    }
  }
}

transportContract('SimTransport', async (handlers) => {
  const clock = new SimClock()
  const faults = new FaultTable(clock)
  const conditions = { leastMs: 0.1, mostMs: 0.2, inOrder: true }
  const network = new SimNetwork(clock, new SimRandom('contract'), new TraceHash(), faults, conditions)
  const end = (ref: typeof A, handler: Handler) => {
    const process = new Process({ id: ref.id, clock, faults })
    const transport = new SimTransport(network, ref, process)
    const endpoint = network.open(ref, process, transport)
    endpoint.handler = handler
    return { ref, transport, crash: () => network.close(endpoint, false) }
  }
  return { ...on(clock), a: end(A, handlers.a), b: end(B, handlers.b) }
})

transportContract('MemoryTransport', async (handlers) => {
  const clock = new SimClock()
  const network = new MemoryNetwork(clock, 1)
  const end = (ref: typeof A, handler: Handler) => {
    network.serve(ref.address, handler)
    return { ref, transport: network.transport(ref), crash: () => network.crash(ref.address) }
  }
  return { ...on(clock), a: end(A, handlers.a), b: end(B, handlers.b) }
})
