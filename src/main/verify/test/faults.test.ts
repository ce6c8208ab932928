import { faultyHandler, FaultyClock } from '../../faults/faulty-node'
import type { OpenPair } from '../../faults/test/fault-bench'
import { faultContract } from '../../faults/test/fault-contract'
import { FaultTable } from '../../faults/table'
import { transportFaultContract } from '../../faults/test/transport-fault-contract'
import type { Handler } from '../../chord/ports'
import { Process } from '../../sim/process'
import { SimClock } from '../../sim/clock'
import { SimNetwork } from '../../sim/network'
import { SimRandom } from '../../sim/random'
import { SimTransport } from '../../sim/transport'
import { TraceHash } from '../../sim/trace-hash'

/** A fast, reliable network. */
const GOOD = { leastMs: 0.1, mostMs: 0.2, inOrder: true }

async function simulatedPair(handlers: { a: Handler; b: Handler }): Promise<OpenPair> {
  const clock = new SimClock()
  const faults = new FaultTable(clock)
  const network = new SimNetwork(clock, new SimRandom('faults'), new TraceHash(), faults, GOOD)
  const make = (index: number, id: string, handler: Handler) => {
    const ref = { id, address: `n${index}` }
    const process = new Process({ id, clock, faults })
    const transport = new SimTransport(network, ref, process)
    network.open(ref, process, transport).handler = faultyHandler(handler, id, faults, process)
    return { ref, transport, clock: new FaultyClock(process, faults, id) }
  }
  const [a, b] = [make(1, '1'.repeat(40), handlers.a), make(2, '9'.repeat(40), handlers.b)]
  return {
    faults,
    clock,
    a: { ...a, ping: (timeoutMs) => a.transport.call(b.ref, 'ping', {}, timeoutMs) },
    b,
    run: async (work) => {
      let isOver = false
      const watched = work.finally(() => (isOver = true))
      watched.catch(() => undefined)
      while (!isOver) await clock.run(1, () => isOver)
      return watched
    },
    close: () => Promise.resolve()
  }
}

faultContract('the simulated network', simulatedPair)
transportFaultContract('the simulated network', simulatedPair)
