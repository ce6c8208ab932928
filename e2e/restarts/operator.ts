/** The operator of the search: stops, kills, suspends and starts nodes, makes slips, and follows the printed advice. */
import { rmSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { expect, vi } from 'vitest'
import type { SimRandom } from '../../src/main/sim/random'
import { TEST_DEADLINE_MS } from '../../src/main/util/test/deadline'
import { goneIn, type Member, type ProcessRing, runCli } from './process-ring'

const REFUSAL = "Check this node's --join and --data"

/** One process of a member. `isAstray`: it runs a ring of its own, which no client should use. */
export interface Run {
  readonly folder: string
  readonly isAstray?: boolean
}

/** A member has at most two folders: its original one, and one with a slip in its path. */
const otherFolder = (member: Member, folder: string): string =>
  folder === member.folder ? `${folder}-mistyped` : member.folder

/** Whether a sentence of `text` has both the words and the member's address. */
const isNamedIn = (text: string, words: RegExp, { address }: Member): boolean =>
  text.split('. ').some((part) => words.test(part) && part.includes(address))

/** Kills any nodes at any time, but gives up only folders that the ring has served without. */
export class Operator {
  readonly log: string[] = []
  readonly up: Set<Member>
  /** The latest process of each member. */
  readonly runs: Map<Member, Run>
  /** The folder with which each member has last answered a client. */
  readonly servedFrom: Map<Member, string>
  /** The folder that the operator means when starting a member. */
  readonly #usual: Map<Member, string>
  readonly #members: readonly Member[]
  /** A node of another ring. */
  readonly #foreignNode: Member
  readonly #random: SimRandom
  readonly #suspended = new Set<Member>()

  constructor({ members }: ProcessRing, foreignNode: Member, random: SimRandom) {
    this.runs = new Map(members.map((member) => [member, { folder: member.folder }]))
    this.#usual = new Map(members.map((member) => [member, member.folder]))
    this.servedFrom = new Map(this.#usual)
    this.#foreignNode = foreignNode
    this.#members = members
    this.#random = random
    this.up = new Set(members)
  }

  async step(): Promise<void> {
    const random = this.#random
    const [up, down] = [[...this.up], this.#members.filter((member) => !this.up.has(member))]
    if (down.length > 0 && random.chance(0.35)) return this.#slip(random.pick(down), down)
    if (random.chance(down.length / this.#members.length - 0.1) || up.length === 0) return this.start(this.#some(down))
    const actions = [
      () => this.#stop(random.pick(up), 'SIGINT'),
      () => this.#stop(random.pick(up), 'SIGKILL'),
      () => this.#kill(up),
      () => this.#kill(this.#some(up)),
      () => this.followAdvice(),
      () => this.#swapFolder(random.pick(up)),
      async () => {
        for (const member of this.#shuffled(up)) await this.#stop(member, 'SIGINT')
      },
      () => (this.#suspended.size > 0 ? this.resume() : this.#suspend(this.#some(up)))
    ]
    await random.pick(actions)()
  }

  /** Starts the nodes together. */
  async start(members: readonly Member[]): Promise<void> {
    await Promise.all(members.map((member) => this.#startWith(member, this.#usual.get(member)!)))
  }

  /** A node with `--join` exits if it finds no node of its ring. */
  async #startWith(member: Member, folder: string): Promise<void> {
    this.#note(`start with ${folder}`, [member])
    this.runs.set(member, { folder })
    await member.start(member.argsWith(folder)).then(
      () => this.up.add(member),
      () => expect(member.log).toContain('Start that node and repeat this command')
    )
  }

  /** Starts a node with a mistyped address or path. The operator notices only a slip that makes a node exit. */
  async #slip(member: Member, down: readonly Member[]): Promise<void> {
    const usual = this.#usual.get(member)!
    const folder = otherFolder(member, usual)
    if (this.#random.chance(0.25)) {
      this.#note('mistype --join', [member])
      const args = member.argsWith(usual)
      const withoutJoin = args.includes('--join') ? args.slice(0, args.indexOf('--join')) : args
      await expect(member.start([...withoutJoin, '--join', this.#foreignNode.address])).rejects.toThrow(REFUSAL)
    } else if (member === this.#members[0]) {
      this.#note('mistype the --data of the first node', [member])
      this.runs.set(member, { folder, isAstray: true })
      await member.start(member.argsWith(folder))
      for (const other of down.filter((one) => one !== member))
        await expect(other.start(other.argsWith(this.#usual.get(other)!))).rejects.toThrow(REFUSAL)
      await member.stop('SIGINT')
    } else if (await this.#mayChangeFolder()) return this.#startWith(member, folder)
    await this.start([member])
  }

  /** A crash and then a slip, which can leave an address with two folders that the ring counts on. */
  async #swapFolder(member: Member): Promise<void> {
    if (member === this.#members[0] || !(await this.#mayChangeFolder())) return
    await this.#stop(member, 'SIGKILL')
    await this.#startWith(member, otherFolder(member, this.runs.get(member)!.folder))
  }

  /** Restarts the whole ring, which brings out every folder that a slip has left in its roster. */
  async restartAll(): Promise<void> {
    await this.#kill([...this.up])
    for (const member of this.#members) await this.start([member])
    await this.followAdvice()
  }

  /** Does what the nodes say, and nothing else, until none of them waits. */
  async followAdvice(): Promise<void> {
    this.resume()
    for (const endMs = performance.now() + 4 * TEST_DEADLINE_MS; ; await pause(100)) {
      const texts = new Map<Member, string>()
      for (const member of this.up) {
        const { unserved } = await member.call((client) => client.ping())
        if (unserved !== undefined) texts.set(member, unserved)
      }
      // A range reports its wait only after it has noticed the deaths.
      if (texts.size === 0 && (await this.#isAtRest())) return
      const all = [...texts.values()].join('. ')
      if (performance.now() > endMs) expect.fail(`the advice does not end the wait: ${all}`)
      for (const member of this.#members) await this.#attendTo(member, all, texts.get(member) ?? '')
    }
  }

  /** `text` is what all nodes say, and `own` what the member's node says. */
  async #attendTo(member: Member, text: string, own: string): Promise<void> {
    const runWith = async (folder: string): Promise<void> => {
      if (this.up.has(member) && this.runs.get(member)?.folder !== folder) await this.#stop(member, 'SIGINT')
      if (!this.up.has(member)) await this.#startWith(member, folder)
      if (this.up.has(member)) return
      // It has exited, and says to start the node at its join address.
      await this.start(this.#members.slice(0, 1).filter((first) => !this.up.has(first)))
    }
    if (isNamedIn(text, /had several folders/, member)) {
      const folder = this.servedFrom.get(member)!
      await runWith(folder)
      if (this.up.has(member)) await this.#giveUpOther(member, folder, text)
    } else if (this.up.has(member)) {
      // What other nodes say about a running node may concern its previous process.
      if (isNamedIn(own, /^Check the --data of/, member))
        await runWith(otherFolder(member, this.runs.get(member)!.folder))
    } else if (isNamedIn(text, /^Start\b/, member)) await runWith(this.#usual.get(member)!)
  }

  async #giveUpOther(member: Member, retained: string, text: string): Promise<void> {
    const command = goneIn(text).map((word) => (word === 'ADDRESS' ? member.address : word))
    // With the texts of several nodes, the last command may be about another node.
    if (command[1] !== member.address) return
    const { code, output } = await runCli(...command, '--confirm')
    this.#note(`${command.join(' ')}: ${output.trim()}`, [])
    if (code !== 0) return
    this.#usual.set(member, retained)
    // A node that has started with its other folder may ask for the same declaration again.
    rmSync(otherFolder(member, retained), { recursive: true, force: true })
  }

  resume(): void {
    if (this.#suspended.size > 0) this.#note('resume', [...this.#suspended])
    for (const member of this.#suspended) member.signal('SIGCONT')
    this.#suspended.clear()
  }

  #suspend(members: readonly Member[]): void {
    this.#note('suspend', members)
    for (const member of members) {
      member.signal('SIGSTOP')
      this.#suspended.add(member)
    }
  }

  async #stop(member: Member, signal: 'SIGINT' | 'SIGKILL'): Promise<void> {
    if (signal === 'SIGINT' && this.#suspended.has(member)) this.resume()
    this.#note(signal, [member])
    this.up.delete(member)
    this.#suspended.delete(member)
    await member.stop(signal)
  }

  /** Like a power cut: none of the nodes sees another die. */
  async #kill(members: readonly Member[]): Promise<void> {
    this.#note('SIGKILL together', members)
    for (const member of members) member.signal('SIGSTOP')
    await Promise.all(members.map((member) => member.stop('SIGKILL')))
    for (const member of members) {
      this.up.delete(member)
      this.#suspended.delete(member)
    }
  }

  /** Whether no ring runs, or its views cover the circle and can each lose a member. No node may be suspended. */
  async #isAtRest(): Promise<boolean> {
    const up = [...this.up]
    const pongs = await Promise.all(up.map((member) => member.call((client) => client.ping())))
    const views = (await Promise.all(up.map((member) => member.views()))).flat()
    // Nodes that miss no folder are about to start their ring.
    if (views.length === 0) return pongs.every(({ unserved }) => unserved?.includes('gone'))
    const isLive = ({ life }: { life: string }): boolean => pongs.some((pong) => pong.life === life)
    const sorted = (side: 'start' | 'end'): string =>
      views
        .map((view) => view[side])
        .sort()
        .join()
    const isWhole = views.every(({ members }) => members.every(isLive) && members.length >= Math.min(3, up.length))
    return isWhole && sorted('start') === sorted('end')
  }

  /**
   * Resolves to whether a node may start with a new folder, which leads to giving up one of its two. That loses writes
   * if a range waits for the old one, and the guarantees exclude it.
   */
  #mayChangeFolder(): Promise<boolean> {
    this.resume()
    return vi.waitFor(
      async () => {
        const pongs = await Promise.all([...this.up].map((member) => member.call((client) => client.ping())))
        if (pongs.some(({ unservedCode }) => unservedCode === 'range-wait')) return false
        expect(await this.#isAtRest()).toBe(true)
        return true
      },
      { interval: 100 }
    )
  }

  #shuffled(members: readonly Member[]): Member[] {
    const rest = [...members]
    return members.flatMap(() => rest.splice(this.#random.int(rest.length), 1))
  }

  #some(members: readonly Member[]): Member[] {
    return this.#shuffled(members).slice(this.#random.int(members.length))
  }

  #note(action: string, members: readonly Member[]): void {
    const names = members.map(({ address }) => address).join(' ')
    this.log.push(`${(performance.now() / 1000).toFixed(3)} s: ${action} ${names}`)
  }
}
