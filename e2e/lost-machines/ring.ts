/** A ring of `torus-lab node` processes with DNS names and three copies, and the commands of its operator. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, vi } from 'vitest'
import { mintToken } from '../../src/main/rpc/security/ring-token'
import type { CommandName, Request, Responses } from '../../src/shared/api/contract'
import type { NodeView } from '../../src/shared/model/types'
import type { Running } from '../harness/process'
import { type Machines, OPERATOR, type Outcome, outcomeOf } from './machines'

const SECRET = 'the-secret-of-the-ring-of-this-test'
const LAB_TOKEN = 'the-token-of-the-lab-of-this-test'
const TOKENS = { TORUS_LAB_RING_TOKEN: mintToken(SECRET, 'admin'), TORUS_LAB_TOKEN: LAB_TOKEN }
const KEYS = 60
/** Bounds against hanging. */
export const WAIT = { timeout: 100_000, interval: 500 }
export const TEST_OPTIONS = { timeout: 600_000 }

/** The operator of a ring. */
export class Operator {
  readonly secretFile: string
  readonly #machines: Machines
  readonly #keysFile: string

  constructor(machines: Machines) {
    this.#machines = machines
    this.secretFile = join(machines.folder, 'secret')
    writeFileSync(this.secretFile, SECRET, { mode: 0o600 })
    this.#keysFile = join(machines.folder, 'keys.csv')
    writeFileSync(this.#keysFile, `key,value\n${Array.from({ length: KEYS }, (_, i) => `key-${i},value\n`).join('')}`)
  }

  /** Runs `torus-lab`, by default on the operator's machine. */
  run(args: readonly string[], machine = OPERATOR): Promise<Outcome> {
    return outcomeOf(this.#machines.startCli(machine, args, TOKENS))
  }

  status(at: string): Promise<Outcome> {
    return this.run(['status', '--at', at])
  }

  /** Waits until `status` exits with `code` and prints `pattern`. Returns the match. */
  expectStatus(at: string, code: number, pattern: RegExp): Promise<RegExpExecArray> {
    return vi.waitFor(async () => {
      const { code: actual, out } = await this.status(at)
      expect(out).toMatch(pattern)
      expect(actual, out).toBe(code)
      return pattern.exec(out) as RegExpExecArray
    }, WAIT)
  }

  /** Attaches a lab, and waits until it sees `count` nodes that hold three copies of every range. */
  async attach(at: string, count?: number): Promise<AttachedLab> {
    const running = this.#machines.startCli(OPERATOR, ['attach', at, '--no-open', '--port', '0'], TOKENS)
    await running.prints(/The ring of \S+ has/)
    const [url = ''] = await running.prints(/http:\/\/127\.0\.0\.1:\d+/)
    const lab = new AttachedLab(this.#machines, url, running)
    if (count !== undefined) await lab.untilReplicated(count)
    return lab
  }

  /** Writes enough keys that every range has some. */
  async write(at: string): Promise<void> {
    expect(await this.run(['import', this.#keysFile, '--at', at])).toMatchObject({ code: 0 })
  }

  /** Waits until every key can be read. An import first reads its keys, and stores them only if it finds none. */
  async expectReadable(at: string): Promise<void> {
    const found = `${KEYS} of ${KEYS} keys already exist`
    const last = await vi.waitFor(async () => {
      const { code, out } = await this.run(['import', this.#keysFile, '--at', at])
      if (code !== 0) expect(out).toContain(found)
      return out
    }, WAIT)
    expect(last).toContain(found)
  }
}

/** A lab on the operator's machine. */
export class AttachedLab {
  readonly url: string
  readonly #machines: Machines
  readonly #running: Running

  constructor(machines: Machines, url: string, running: Running) {
    this.#machines = machines
    this.url = url
    this.#running = running
  }

  /** Sends a request with the lab's token, and expects it to succeed. */
  async post(url: string, body: string): Promise<string> {
    const curl = ['curl', '-sS', '--fail-with-body', '--noproxy', '*', '-H', `authorization: Bearer ${LAB_TOKEN}`]
    const { code, out } = await outcomeOf(this.#machines.start(OPERATOR, [...curl, '-d', body, url]))
    expect(code, out).toBe(0)
    return out
  }

  async call<C extends CommandName>(command: C, request: Request<C>): Promise<Responses[C]> {
    return JSON.parse(await this.post(`${this.url}/api/lab/${command}`, JSON.stringify(request)))
  }

  /** Waits until the lab lists the node with these fields. */
  async untilListed(node: Pick<NodeView, 'id'> & Partial<NodeView>): Promise<void> {
    await vi.waitFor(async () => {
      expect((await this.call('lab.state', {})).nodes).toContainEqual(expect.objectContaining(node))
    }, WAIT)
  }

  /** Waits until `count` nodes are running, and every range has three copies on them. */
  async untilReplicated(count: number): Promise<void> {
    await vi.waitFor(async () => {
      const running = (await this.call('lab.state', {})).nodes.filter(({ state }) => state === 'running')
      const isRunning = ({ id }: { id: string }): boolean => running.some((one) => one.id === id)
      const replicas = running.map(({ views = [] }) => [
        ...new Set(views.map(({ members }) => members.filter(isRunning).length))
      ])
      expect(replicas).toEqual(Array.from({ length: count }, () => [3]))
    }, WAIT)
  }

  async close(): Promise<void> {
    this.#running.child.kill('SIGKILL')
    await this.#running.ended
  }
}

/** The address of node `i`. */
export const addressOf = (i: number): string => `node-${i}.ring.test:8440`

/** The id of node `i`, unless the ring uses hashed ids. The nodes are in the order of their numbers. */
export const idOf = (i: number): string => (2 * i + 2).toString(16).repeat(40)

export class Ring {
  readonly operator: Operator
  readonly #machines: Machines
  readonly #flags: readonly string[]

  /** `flags` are passed to every node. */
  constructor(machines: Machines, flags: readonly string[] = []) {
    this.#machines = machines
    this.#flags = flags
    this.operator = new Operator(machines)
  }

  /** Starts `count` nodes on the machines with their numbers, and writes keys once every range has three copies. */
  async start(count: number, options: NodeOptions = {}): Promise<Running[]> {
    const nodes: Running[] = []
    for (let i = 0; i < count; i++) {
      nodes.push(this.startNode(i, options))
      await nodes[i]?.prints(/Press Ctrl\+C/)
    }
    await (await this.operator.attach(addressOf(0), count)).close()
    await this.operator.write(addressOf(0))
    return nodes
  }

  /** Moves the name of node `i` to its machine, and starts the node there. */
  startNode(i: number, { machine = `m${i}`, id = idOf(i), hasFolder = true }: NodeOptions = {}): Running {
    const address = addressOf(i)
    this.#machines.setName(address.split(':')[0] as string, [machine])
    return this.#machines.startCli(machine, [
      ...['node', '--listen', address, '--peers', '*.ring.test', '--ring-secret', this.operator.secretFile],
      ...['--replicas', '3', ...this.#flags],
      ...(this.#flags.includes('--hashed-ids') ? [] : ['--id', id]),
      ...(hasFolder ? ['--data', join(this.#machines.folder, `data-${i}`)] : []),
      ...(i === 0 ? [] : ['--join', addressOf(0)])
    ])
  }
}

interface NodeOptions {
  readonly machine?: string
  readonly id?: string
  readonly hasFolder?: boolean
}
