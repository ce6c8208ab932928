/** Hosts of a test: network namespaces with an address each, on one bridge, and the node processes that run on them. */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { promisify } from 'node:util'

const run = promisify(execFile)
/** Of nobody outside: the bridge is in a namespace without any way out. */
const NETWORK = '10.77.0'
const FIRST_PORT = 8441
/** Lines of a process that are kept, for when it does not come up. */
const KEPT_LINES = 20

/** A node process on a host. */
export interface NetnsHost {
  readonly host: number
  readonly address: string
  readonly id: string
  child: ChildProcess | null
  /** What it said last. */
  lines: string[]
}

const ip = (...args: string[]): Promise<unknown> => run('ip', args)

/** Makes the bridge, and `count` hosts on it. The caller's own namespace has an address there too. */
export async function makeHosts(count: number): Promise<void> {
  // Names of namespaces are files, which go with this process's own view of the file system.
  await run('mount', ['-t', 'tmpfs', 'tmpfs', '/run'])
  await ip('link', 'set', 'lo', 'up')
  await ip('link', 'add', 'bridge0', 'type', 'bridge')
  await ip('addr', 'add', `${NETWORK}.254/24`, 'dev', 'bridge0')
  await ip('link', 'set', 'bridge0', 'up')
  for (let host = 1; host <= count; host++) {
    await ip('netns', 'add', `host${host}`)
    await ip('link', 'add', `cable${host}`, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', `host${host}`)
    await ip('link', 'set', `cable${host}`, 'master', 'bridge0', 'up')
    await ip('-n', `host${host}`, 'addr', 'add', `${NETWORK}.${host}/24`, 'dev', 'eth0')
    await ip('-n', `host${host}`, 'link', 'set', 'eth0', 'up')
    await ip('-n', `host${host}`, 'link', 'set', 'lo', 'up')
  }
}

/** Pulls a host's cable out, or puts it back. */
export async function setCable(host: number, state: 'up' | 'down'): Promise<void> {
  await ip('link', 'set', `cable${host}`, state)
}

/** The `index`th node of a host, not started yet. */
export function machine(host: number, index: number, id: string): NetnsHost {
  return { host, address: `${NETWORK}.${host}:${FIRST_PORT + index}`, id, child: null, lines: [] }
}

/** Starts the process of a node; resolves when it serves. Rejects with its last lines when it does not come up. */
export async function start(node: NetnsHost, program: readonly string[], args: readonly string[]): Promise<void> {
  const [command = '', ...rest] = program
  const all = ['node', '--json', '--listen', node.address, '--id', node.id, ...args]
  const child = spawn('nsenter', [`--net=/run/netns/host${node.host}`, command, ...rest, ...all], {
    stdio: ['ignore', 'pipe', 'pipe']
  })
  node.child = child
  node.lines = []
  await new Promise<void>((resolve, reject) => {
    const hear = (chunk: Buffer): void => {
      node.lines.push(...chunk.toString().trimEnd().split('\n'))
      node.lines.splice(0, node.lines.length - KEPT_LINES)
      if (node.lines.some((line) => line.includes('"event":"running"'))) resolve()
    }
    child.stdout.on('data', hear)
    child.stderr.on('data', hear)
    child.on('close', (code) => {
      if (node.child === child) node.child = null
      reject(new Error(`node did not come up: ${node.address} (exit code ${code})\n${node.lines.join('\n')}`))
    })
  })
}

/** Ends the process of a node by a signal; resolves with its exit code when it is gone. */
export async function end(node: NetnsHost, signal: 'SIGKILL' | 'SIGTERM'): Promise<number | null> {
  const { child } = node
  if (child === null) return null
  const gone = new Promise<number | null>((resolve) => child.on('close', resolve))
  child.kill(signal)
  return gone
}
