/** Machines in network namespaces, with names that a test can move. A lost machine drops packets and closes nothing. */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { missingNamespaces, PrivateNetwork } from '../harness/netns'
import { ROOT, type Running, startProgram } from '../harness/process'

/** The tests are skipped without namespaces or nftables, except as root in CI. */
export const CAN_RUN =
  (missingNamespaces() === null && spawnSync('nft', ['--version']).status === 0) ||
  (process.env['CI'] !== undefined && process.getuid?.() === 0)

/** The machine that runs the operator's commands. */
export const OPERATOR = 'operator'
const CLI = join(ROOT, 'out/main/cli.cjs')
/** The hosts file keeps this size and is overwritten in place, so that no lookup finds it empty. */
const HOSTS_BYTES = 2048

/** How a command ended. */
export interface Outcome {
  readonly code: number | string
  readonly out: string
}

export class Machines {
  readonly folder = mkdtempSync(join(tmpdir(), 'torus-lab-machines-'))
  readonly #network: PrivateNetwork
  readonly #names = new Map<string, readonly string[]>()
  readonly #started: { machine: string; running: Running }[] = []

  /** Creates the machines `m0`, `m1` and so on, and removes them when the test ends. */
  constructor(count: number) {
    this.#network = new PrivateNetwork([...Array.from({ length: count }, (_, i) => `m${i}`), OPERATOR])
    onTestFinished(() => this.#remove())
    writeFileSync(join(this.folder, 'hosts'), '')
    writeFileSync(join(this.folder, 'nsswitch.conf'), 'hosts: files\n')
    writeFileSync(join(this.folder, 'resolv.conf'), 'nameserver 127.0.0.1\n')
    this.setName('localhost', [])
  }

  /** Makes a name resolve to these machines, or to none. */
  setName(name: string, machines: readonly string[]): void {
    this.#names.set(name, machines)
    const lines = [...this.#names].flatMap(([one, all]) => all.map((on) => `${this.#network.addressOf(on)} ${one}`))
    const text = ['127.0.0.1 localhost', ...lines].join('\n').padEnd(HOSTS_BYTES, '\n')
    writeFileSync(join(this.folder, 'hosts'), text, { flag: 'r+' })
  }

  /** Starts a program, which sees only the test's names. */
  start(machine: string, command: readonly string[], env: Record<string, string> = {}): Running {
    const script = 'for f in hosts nsswitch.conf resolv.conf; do mount --bind "$0/$f" /etc/$f; done; exec "$@"'
    const args = this.#network.on(machine, 'sh', '-ec', script, this.folder, ...command)
    const running = startProgram('ip', args, { RESOLV_MULTI: 'on', ...env })
    this.#started.push({ machine, running })
    return running
  }

  /** Starts `torus-lab`. */
  startCli(machine: string, args: readonly string[], env?: Record<string, string>): Running {
    return this.start(machine, [process.execPath, CLI, ...args], env)
  }

  /** Drops all packets from and to the machine. */
  cutOff(machine: string): void {
    this.filter(machine, 'iifname eth0 drop', 'oifname eth0 drop')
  }

  /** Sets the machine's firewall to one nftables rule in each direction. Without rules, it passes everything. */
  filter(machine: string, inbound = '', outbound = ''): void {
    const chain = (hook: string, rule: string): string =>
      `chain ${hook} { type filter hook ${hook} priority 0\n${rule}\n}`
    const input = `flush ruleset\ntable inet test {\n${chain('input', inbound)}\n${chain('output', outbound)}\n}\n`
    execFileSync('ip', this.#network.on(machine, 'nft', '-f', '-'), { input })
  }

  /** Kills the machine's processes. Their ports then refuse connections, unless it is cut off. */
  async kill(machine: string): Promise<void> {
    const own = this.#started.filter((one) => one.machine === machine)
    for (const { running } of own) running.child.kill('SIGKILL')
    await Promise.all(own.map(({ running }) => running.ended))
  }

  /** Kills the processes of several machines, so that none of them outlives another long enough to replace it. */
  async killTogether(machines: readonly string[]): Promise<void> {
    for (const { machine, running } of this.#started) if (machines.includes(machine)) running.child.kill('SIGSTOP')
    await Promise.all(machines.map((machine) => this.kill(machine)))
  }

  /** Ends the machine without a word to its peers. */
  switchOff(machine: string): Promise<void> {
    this.cutOff(machine)
    return this.kill(machine)
  }

  async #remove(): Promise<void> {
    await Promise.all(this.#started.map(({ machine }) => this.kill(machine)))
    this.#network.remove()
    rmSync(this.folder, { recursive: true, force: true })
  }
}

/** Waits for a command to end. */
export async function outcomeOf(running: Running): Promise<Outcome> {
  return { code: await running.ended, out: running.output() }
}
