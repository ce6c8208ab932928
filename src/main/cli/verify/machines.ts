/** `machines`: runs a ring on several hosts, and kills, cuts off and restarts them while clients write. */
import { execFile, spawn } from 'node:child_process'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import { SPACE_160 } from '../../../shared/ring/ids'
import { idealNeighbours } from '../../../shared/model/ideal-ring'
import { plural } from '../../../shared/util/words'
import { defineCommand, flag, OptionError, type Values } from '../../startup/options'
import { RingClient } from '../../rpc/client/client'
import { EXIT } from '../../startup/exit-codes'
import { remark, printLine } from '../terminal'
import { end, type NetnsHost, machine, makeHosts, setCable, start } from '../../verify/netns/hosts'
import { Writers } from '../../verify/netns/writers'

const HOSTS = 4
const REPLICAS = 3
const SUCCESSORS = 8
/** Time limit for the ring to become ideal after each fault. */
const IDEAL_WITHIN_MS = 60_000
/** Longer than the failure detector's timeout, so that the others carry on without the host that is cut off. */
const CUT_MS = 8000
const READ_WITHIN_MS = 20_000
/** Time limit for a graceful leave. */
const LEAVE_WITHIN = '60s'

/** `unshare` flags for private namespaces, which end with the command and take all their processes with them. */
const SANDBOX = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc']

const OPTIONS = {
  short: flag('4 nodes and two restarts, for CI'),
  inside: flag('internal: the command is already running in its namespaces')
}

export const machinesCommand = defineCommand({
  options: OPTIONS,
  notes: `Runs twelve node processes on four hosts: network namespaces with their own
addresses, joined by a bridge. While clients write, one host is killed and comes
back, another is cut off and reconnected, and every node is restarted in turn.
With three copies of each record on three hosts, no acknowledged write may be
lost, and the ring must be ideal within 60 s of each step. Needs Linux, iproute2
and permission to create namespaces.
Exit codes: 0 passed, 1 failed, 2 bad option, 4 this system cannot create the
hosts (the reason is printed).`,
  run
})

async function run({ short = false, inside }: Values<typeof OPTIONS>): Promise<number> {
  if (inside === true) {
    if (process.getuid?.() !== 0) throw new OptionError('--inside is for internal use')
    return play(short)
  }
  const reason = await whyNot()
  if (reason !== null) {
    remark(`machines: cannot run here: ${reason}`)
    return EXIT.notHere
  }
  const args = short ? ['--short'] : []
  const child = spawn('unshare', [...SANDBOX, ...program(), 'machines', '--inside', ...args], { stdio: 'inherit' })
  return new Promise((resolve) => child.on('close', (code) => resolve(code ?? EXIT.failed)))
}

/** The command that starts this program again. */
function program(): string[] {
  return [process.execPath, process.argv[1] as string]
}

/** Why this system cannot create the hosts; null if it can. */
async function whyNot(): Promise<string | null> {
  if (process.platform !== 'linux') return `no network namespaces on ${process.platform}`
  if (process.getuid?.() !== 0) return 'only root can create network namespaces'
  const tries: [string, string[]][] = [
    ['ip', ['-V']],
    ['nsenter', ['--version']],
    ['unshare', [...SANDBOX, 'ip', 'link', 'add', 'bridge0', 'type', 'bridge']]
  ]
  for (const [command, args] of tries) {
    try {
      await promisify(execFile)(command, args)
    } catch (cause) {
      return (cause as Error).message.trim().replaceAll('\n', ' ')
    }
  }
  return null
}

async function play(short: boolean): Promise<number> {
  const nodes = placed(short ? HOSTS : 3 * HOSTS)
  await makeHosts(HOSTS)
  const ring = new Ring(nodes)
  await ring.begin()
  const writers = new Writers(() => ring.reachable().map(({ address }) => address))
  writers.start(4, 50)
  await ring.killHost(2)
  await ring.cutOff(3)
  await ring.roll(short ? nodes.slice(0, 2) : nodes)
  await writers.stop()
  const lost = await writers.lost(READ_WITHIN_MS)
  writers.close()
  for (const one of lost.slice(0, 10)) printLine(`lost  ${one}`)
  printLine(`${writers.acknowledged} writes acknowledged, ${writers.failed} failed, ${plural(lost.length, 'key')} lost`)
  return lost.length === 0 && writers.acknowledged > 0 ? EXIT.done : EXIT.failed
}

/** Spaces nodes evenly, with neighbours on different hosts, so that a record's replicas are all on different hosts. */
function placed(count: number): NetnsHost[] {
  const step = (1n << BigInt(SPACE_160.bits)) / BigInt(count)
  return Array.from({ length: count }, (_, i) =>
    machine((i % HOSTS) + 1, Math.floor(i / HOSTS), (BigInt(i) * step + 1n).toString(16).padStart(40, '0'))
  )
}

/** Injects faults into the hosts, and measures how long the ring takes to become ideal again. */
class Ring {
  readonly #nodes: readonly NetnsHost[]
  #cut = 0

  constructor(nodes: readonly NetnsHost[]) {
    this.#nodes = nodes
  }

  /** Running nodes on hosts that are not cut off. */
  reachable(): NetnsHost[] {
    return this.#nodes.filter(({ child, host }) => child !== null && host !== this.#cut)
  }

  async begin(): Promise<void> {
    const startedMs = performance.now()
    for (const node of this.#nodes) await this.#start(node)
    await this.#ideal(`${this.#nodes.length} nodes on ${HOSTS} hosts have joined`, startedMs)
  }

  async killHost(host: number): Promise<void> {
    const its = this.#nodes.filter((node) => node.host === host)
    const killedMs = performance.now()
    await Promise.all(its.map((node) => end(node, 'SIGKILL')))
    await this.#ideal(`host ${host} was killed`, killedMs)
    const startedMs = performance.now()
    for (const node of its) await this.#start(node)
    await this.#ideal(`host ${host} is back`, startedMs)
  }

  async cutOff(host: number): Promise<void> {
    await setCable(host, 'down')
    this.#cut = host
    const cutMs = performance.now()
    await pause(CUT_MS)
    await this.#ideal(`host ${host} is cut off`, cutMs)
    await setCable(host, 'up')
    this.#cut = 0
    await this.#ideal(`host ${host} is healed`, performance.now())
  }

  /** Restarts nodes one at a time. */
  async roll(nodes: readonly NetnsHost[]): Promise<void> {
    const startedMs = performance.now()
    for (const node of nodes) {
      const code = await end(node, 'SIGTERM')
      // Keys that it could not hand over have replicas elsewhere. The final read shows whether that was enough.
      if (code !== EXIT.done) printLine(`${node.address} exited before handing over all keys: ${node.lines.at(-1)}`)
      await this.#start(node)
      await this.#wait(node.address)
    }
    await this.#ideal(`${nodes.length} nodes were restarted in turn`, startedMs)
  }

  async #start(node: NetnsHost): Promise<void> {
    const others = this.reachable().slice(0, 2)
    const join = others.length === 0 ? [] : ['--join', ...others.map(({ address }) => address)]
    const ring = ['--replicas', String(REPLICAS), '--successors', String(SUCCESSORS), '--leave-within', LEAVE_WITHIN]
    await start(node, program(), [...ring, ...join])
  }

  async #ideal(what: string, sinceMs: number): Promise<void> {
    await this.#wait(what)
    printLine(`${what}: ring ideal after ${((performance.now() - sinceMs) / 1000).toFixed(1)} s`)
  }

  /** Resolves when every reachable node points to exactly its neighbours among the reachable nodes. */
  async #wait(what: string): Promise<void> {
    const endMs = performance.now() + IDEAL_WITHIN_MS
    for (;;) {
      const wrong = await wrongOf(this.reachable())
      if (wrong === null) return
      if (performance.now() > endMs) throw new Error(`ring not ideal ${IDEAL_WITHIN_MS} ms after: ${what}: ${wrong}`)
      await pause(100)
    }
  }
}

/** The first deviation from the ideal ring, or null. */
async function wrongOf(nodes: readonly NetnsHost[]): Promise<string | null> {
  const sorted = [...nodes].sort((a, b) => (a.id < b.id ? -1 : 1))
  const ids = sorted.map(({ id }) => id)
  const found = await Promise.all(
    sorted.map(async ({ id, address }) => {
      const client = new RingClient(address, { timeoutMs: 2000 })
      try {
        const { predecessor, successors } = await client.neighbours()
        const { predecessor: before, successors: expected } = idealNeighbours(ids, id, SUCCESSORS)
        if (predecessor.id !== before) return `${address} has the predecessor ${predecessor.id}, not ${before}`
        const have = successors.map((one) => one.id).slice(0, expected.length)
        return have.join() === expected.join() ? null : `${address} has the successors ${have.join(' ')}`
      } catch (cause) {
        return `${address} does not answer: ${(cause as Error).message}`
      } finally {
        client.close()
      }
    })
  )
  return found.find((one) => one !== null) ?? null
}
