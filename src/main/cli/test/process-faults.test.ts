/** A node in its own process, which receives its faults over the observer connection. */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll } from 'vitest'
import { foldHeld, type Decision, type HeldView } from '../../../shared/model/held-messages'
import { ChordError, type ChordErrorCode } from '../../chord/errors'
import { faultyHandler } from '../../faults/faulty-node'
import { type Counting, type FaultControl, type FaultyPair, LONG_MS } from '../../faults/test/fault-bench'
import { faultContract } from '../../faults/test/fault-contract'
import type { ActiveFault } from '../../faults/rules'
import { FaultTable, type MessageWatch } from '../../faults/table'
import type { HostBatch } from '../../host/protocol/batch'
import { NodeChild } from '../../cluster/remote/child-process'
import { RemoteNode } from '../../cluster/remote/remote-node'
import { Credentials } from '../../rpc/security/credentials'
import { SystemClock } from '../../host/time/system-clock'
import { testNode } from '../../rpc/test/test-nodes'
import { buildCli } from './built-cli'

/** The faults of the remote node and of the local one. Each process has its own fault table. */
class FaultsOfBoth implements FaultControl {
  readonly here: FaultTable
  readonly #line: RemoteNode
  #faults: readonly ActiveFault[] = []
  #seed = 0
  #watches: MessageWatch[] = []
  #held: HeldView[] = []

  constructor(line: RemoteNode, here: FaultTable) {
    this.#line = line
    this.here = here
  }

  async set(faults: readonly ActiveFault[], seed = this.#seed): Promise<void> {
    this.#faults = faults
    this.#seed = seed
    this.here.set(faults, seed)
    await this.#send()
  }

  async watch(watch: MessageWatch): Promise<void> {
    this.#watches.push(watch)
    await this.#send()
  }

  get heldMessages(): FaultControl['heldMessages'] {
    const decide = async (held: readonly string[], decision: Decision): Promise<number> =>
      (await this.#line.call('decide', { held: [...held], decision, ms: 0 })).decided
    return { views: this.#held, decide }
  }

  /** The remote node's events. */
  onBatch(batch: HostBatch): void {
    this.#held = foldHeld(this.#held, batch.held)
    for (const { name, ...message } of batch.hits ?? []) {
      const watch = this.#watches.find((one) => one.name === name)
      this.#watches = this.#watches.filter((one) => one !== watch)
      watch?.seen({ ...message, isAnswer: watch.message.answers ?? false, fields: {} })
    }
  }

  /** Clears all faults. */
  async end(): Promise<void> {
    this.#watches = []
    await this.set([])
    await this.#line.call('decide', { held: null, decision: 'deliver', ms: 0 })
  }

  async #send(): Promise<void> {
    const watches = this.#watches.map(({ name, message }) => ({ name, message, pauses: false, holds: true }))
    await this.#line.call('faults', { faults: [...this.#faults], seed: this.#seed, watches })
  }
}

let outDir: string
let child: NodeChild
let line: RemoteNode
let there: { id: string; address: string }
let onBatch: (batch: HostBatch) => void = () => undefined
let pairs = 0

beforeAll(async () => {
  outDir = await buildCli()
  const program = { command: process.execPath, args: [join(outDir, 'cli.cjs')] }
  child = new NodeChild(program, ['--listen', '0', '--stabilize', '500ms'])
  there = await child.listening
  await child.running
  const zeroMs = performance.timeOrigin
  const credentials = Credentials.showing(child.token)
  line = new RemoteNode({ address: there.address, credentials, zeroMs, batch: (batch) => onBatch(batch) })
  await line.ready()
})
afterAll(async () => {
  line?.close()
  child?.kill()
  await child?.ended
  await rm(outDir, { recursive: true, force: true })
})

faultContract('a node in another process', async (handlers): Promise<FaultyPair> => {
  const clock = new SystemClock()
  const faults = new FaultsOfBoth(line, new FaultTable(clock))
  onBatch = (batch) => faults.onBatch(batch)
  // The remote node is reused; its peer is new each time.
  const id = `9${++pairs}`.padEnd(40, '0')
  const node = await testNode(id, faultyHandler(handlers.b, id, faults.here, clock), { clock })
  const ping = async (timeoutMs: number): Promise<void> => {
    const { error } = await line.call('ping', { node: there.id, to: node.ref, timeoutMs })
    if (error !== null) throw new ChordError(error as ChordErrorCode, `ping: ${error}`)
  }
  // Connecting may take longer on a busy machine than the suite waits for one message.
  await ping(LONG_MS)
  ;(handlers.b as Counting).seen.length = 0
  return {
    faults,
    clock,
    a: { ref: there, ping },
    b: { ref: node.ref },
    run: (work) => work,
    close: async () => {
      await faults.end()
      await node.close()
    }
  }
})
