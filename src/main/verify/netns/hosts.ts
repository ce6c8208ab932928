/** Test hosts: network namespaces with one address each on a shared bridge, and the node processes that run in them. */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { promisify } from 'node:util'

const run = promisify(execFile)
/** Cannot clash with a real network: the bridge is in a namespace with no route out. */
const NETWORK = '10.77.0'
const FIRST_PORT = 8441
/** How many output lines of a process to retain for the error if it fails to start. */
const MAX_LINES = 20

/** A node process on a host. */
export interface NetnsHost {
  readonly host: number
  readonly address: string
  readonly id: string
  child: ChildProcess | null
  /** Its most recent output. */
  lines: string[]
}

const ip = (...args: string[]): Promise<unknown> => run('ip', args)

/** Creates the bridge and `count` hosts on it. The caller's namespace also gets an address there. */
export async function makeHosts(count: number): Promise<void> {
  // Namespace names are files; on a private tmpfs they disappear with this process's mount namespace.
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

/** Disconnects a host from the bridge, or reconnects it. */
export async function setCable(host: number, state: 'up' | 'down'): Promise<void> {
  await ip('link', 'set', `cable${host}`, state)
}

/** The `index`th node of a host, not started yet. */
export function machine(host: number, index: number, id: string): NetnsHost {
  return { host, address: `${NETWORK}.${host}:${FIRST_PORT + index}`, id, child: null, lines: [] }
}

/** Starts a node's process; resolves when it is running. Rejects with its last output if it exits first. */
export async function start(node: NetnsHost, program: readonly string[], args: readonly string[]): Promise<void> {
  const [command = '', ...rest] = program
  // The hosts' network exists only inside this command's namespaces.
  const all = ['node', '--json', '--listen', node.address, '--allow-anyone', '--id', node.id, ...args]
  const child = spawn('nsenter', [`--net=/run/netns/host${node.host}`, command, ...rest, ...all], {
    stdio: ['ignore', 'pipe', 'pipe']
  })
  node.child = child
  node.lines = []
  await new Promise<void>((resolve, reject) => {
    const onData = (chunk: Buffer): void => {
      node.lines.push(...chunk.toString().trimEnd().split('\n'))
      node.lines.splice(0, node.lines.length - MAX_LINES)
      if (node.lines.some((line) => line.includes('"event":"running"'))) resolve()
    }
    child.stdout.on('data', onData)
    child.stderr.on('data', onData)
    child.on('close', (code) => {
      if (node.child === child) node.child = null
      reject(new Error(`node did not come up: ${node.address} (exit code ${code})\n${node.lines.join('\n')}`))
    })
  })
}

/** Sends a signal to a node's process; resolves to its exit code once it has exited. */
export async function end(node: NetnsHost, signal: 'SIGKILL' | 'SIGTERM'): Promise<number | null> {
  const { child } = node
  if (child === null) return null
  const gone = new Promise<number | null>((resolve) => child.on('close', resolve))
  child.kill(signal)
  return gone
}
