/** A private network of Linux network namespaces. It has no route out, and nothing in it is reachable from outside. */
import { execFileSync, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'

const ip = (...args: string[]): void => void execFileSync('ip', args, { stdio: 'pipe' })

/** Why namespaces are unavailable, or null if they are available. */
export function missingNamespaces(): string | null {
  const works = spawnSync('unshare', ['--net', 'ip', 'link', 'set', 'lo', 'up']).status === 0
  return works ? null : 'network namespaces need Linux, root and iproute2'
}

export class PrivateNetwork {
  readonly #prefix = `torus-${randomBytes(3).toString('hex')}`
  readonly #hosts: readonly string[]

  /** Creates one namespace per host, all on one bridge. */
  constructor(hosts: readonly string[]) {
    this.#hosts = hosts
    const bridge = this.#namespace('bridge')
    ip('netns', 'add', bridge)
    ip('-n', bridge, 'link', 'add', 'bridge0', 'up', 'type', 'bridge')
    hosts.forEach((host, i) => {
      const namespace = this.#namespace(host)
      ip('netns', 'add', namespace)
      ip('-n', bridge, 'link', 'add', `port${i}`, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', namespace)
      ip('-n', bridge, 'link', 'set', `port${i}`, 'master', 'bridge0', 'up')
      ip('-n', namespace, 'addr', 'add', `${this.addressOf(host)}/24`, 'dev', 'eth0')
      for (const device of ['eth0', 'lo']) ip('-n', namespace, 'link', 'set', device, 'up')
    })
  }

  addressOf(host: string): string {
    return `10.78.0.${this.#hosts.indexOf(host) + 1}`
  }

  /** The arguments of `ip` that run a command on a host, in a mount namespace of its own. */
  on(host: string, ...command: string[]): string[] {
    return ['netns', 'exec', this.#namespace(host), ...command]
  }

  /** Disconnects a host, as when its container has gone, or connects it again. */
  setLink(host: string, state: 'up' | 'down'): void {
    ip('-n', this.#namespace('bridge'), 'link', 'set', `port${this.#hosts.indexOf(host)}`, state)
  }

  remove(): void {
    for (const host of [...this.#hosts, 'bridge']) ip('netns', 'delete', this.#namespace(host))
  }

  #namespace(host: string): string {
    return `${this.#prefix}-${host}`
  }
}
