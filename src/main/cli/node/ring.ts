/** `ring`: runs a ring of node processes that stop together. */
import { spawn } from 'node:child_process'
import { setTimeout as pause } from 'node:timers/promises'
import { DEFAULT_REPLICAS, MAX_PROCESSES } from '../../../shared/ring/limits'
import { plural } from '../../../shared/util/words'
import { fileToken } from '../../startup/api-options'
import { ALLOW_ANYONE_OPTION } from '../../startup/lab-options'
import { nodeProgram } from '../../startup/node-program'
import { defineCommand, flag, OptionError, valued, type Values, wholeNumber } from '../../startup/options'
import { inParallel } from '../../util/parallel'
import { type Listening, NodeChild } from '../../cluster/remote/child-process'
import { RingClient } from '../../rpc/client/client'
import { EXIT } from '../../startup/exit-codes'
import { untilStopRequested } from '../stop'
import { printLine, printJson } from '../terminal'

/** Processes started in parallel; each uses a whole CPU while it starts. */
const AT_ONCE = 4
/** How long a detached process may take to answer, and how often it is polled. */
const ANSWER_MS = 30_000
const POLL_MS = 100

const OPTIONS = {
  listen: valued('PORT', 'port of the first node on 127.0.0.1, counting up; 0 picks free ports', { default: '0' }),
  successors: valued('N', 'length of the successor lists', { default: '8' }),
  replicas: valued('N', 'copies of each record; with 1, Torus nodes and custom nodes can join', {
    default: String(DEFAULT_REPLICAS)
  }),
  stabilize: valued('TIME', 'interval between stabilization rounds in a quiet ring', { default: '2s' }),
  observers: valued('FILE', 'accept observers with a token of the secret in FILE, created if missing'),
  'allow-anyone': ALLOW_ANYONE_OPTION,
  keep: flag('leave the nodes running after this command exits; needs --listen and --observers'),
  json: flag('print events as JSON, one object per line')
}
type Flags = Values<typeof OPTIONS>

export const ringCommand = defineCommand({
  arguments: { '<COUNT>': `number of nodes, at most ${MAX_PROCESSES}` },
  options: OPTIONS,
  run: runRing
})

async function runRing(flags: Flags, text: string): Promise<number> {
  const count = wholeNumber('count', text, { least: 1, most: MAX_PROCESSES, fallback: 1, label: 'node count' })
  const port = wholeNumber('listen', flags.listen, { least: 0, most: 65_536 - count, fallback: 0 })
  const secret = flags.observers === undefined ? undefined : fileToken(flags.observers, 'secret')
  if (flags.keep === true) return keepRing(count, port, flags)
  const stopRequested = untilStopRequested()
  const children: NodeChild[] = []
  const report = (event: string, about: object, message: string): void =>
    flags.json === true ? printJson({ event, ...about }) : printLine(message)
  const start = async (i: number, join: readonly string[]): Promise<Listening> => {
    const child = new NodeChild(nodeProgram(), argsOf(port === 0 ? 0 : port + i, join, flags), secret)
    children.push(child)
    const { id, address } = await child.listening.catch(async (cause: Error) => {
      // The child's options come from ours, so its bad input is ours.
      throw (await child.ended) === `exit code ${EXIT.badInput}` ? new OptionError(cause.message) : cause
    })
    const self = { id, address }
    await child.running
    const { pid } = child
    report('running', { ...self, pid }, `${self.address}  ${self.id}  process ${pid}`)
    void child.ended.then((how) => {
      if (!isOver) report('ended', { ...self, pid, how }, `${self.address}  ended: ${how}`)
    })
    return self
  }
  let isOver = false
  const ring = async (): Promise<void> => {
    const first = await start(0, [])
    await inParallel(Array(count).keys(), AT_ONCE, async (i) => {
      if (i > 0 && !isOver) await start(i, [first.address])
    })
    report('ring', { nodes: count, at: first.address }, `${plural(count, 'node is', 'nodes are')} on the ring.`)
    await Promise.all(children.map(({ ended }) => ended))
    if (!isOver) report('over', {}, 'No nodes are left.')
  }
  try {
    await Promise.race([ring(), stopRequested])
    return EXIT.done
  } finally {
    isOver = true
    for (const child of children) child.kill()
    await Promise.all(children.map(({ ended }) => ended))
  }
}

function argsOf(port: number, join: readonly string[], flags: Flags): string[] {
  const { successors, replicas, stabilize } = flags
  const settings = ['--successors', successors, '--replicas', replicas, '--stabilize', stabilize]
  if (flags['allow-anyone'] === true) settings.push('--allow-anyone')
  return ['--listen', String(port), ...settings, ...(join.length === 0 ? [] : ['--join', ...join])]
}

/** Starts detached nodes, and returns once they all answer. */
async function keepRing(count: number, port: number, flags: Flags): Promise<number> {
  const { observers } = flags
  if (port === 0 || observers === undefined)
    throw new OptionError('--keep needs a port and a secret to reach the nodes later: --listen, --observers')
  const { command, args, env } = nodeProgram()
  const addresses = Array.from({ length: count }, (_, i) => `127.0.0.1:${port + i}`)
  const taken = await Promise.all(addresses.map((address) => isAnswering(address)))
  const other = addresses.find((_, i) => taken[i])
  if (other !== undefined) throw new OptionError(`address already has a node: ${other}`)
  const start = async (i: number): Promise<void> => {
    const address = addresses[i] as string
    const join = i === 0 ? [] : addresses.slice(0, 1)
    const child = spawn(command, [...args, 'node', '--observers', observers, ...argsOf(port + i, join, flags)], {
      env: { ...process.env, ...env },
      stdio: 'ignore',
      detached: true,
      // On Windows it would have a console window of its own.
      windowsHide: true
    })
    const ended = new Promise<never>((_, reject) => {
      child.on('error', (cause) => reject(new OptionError(`node cannot be started: ${cause.message}`)))
      child.on('exit', (code) => reject(new OptionError(`node ended with exit code ${code}: ${address}`)))
    })
    await Promise.race([untilAnswering(address), ended])
    child.unref()
    if (flags.json === true) printJson({ event: 'running', address, pid: child.pid })
    else printLine(`${address}  process ${child.pid}`)
  }
  await start(0)
  await inParallel(Array(count).keys(), AT_ONCE, (i) => (i === 0 ? Promise.resolve() : start(i)))
  return EXIT.done
}

async function untilAnswering(address: string): Promise<void> {
  const endMs = performance.now() + ANSWER_MS
  while (!(await isAnswering(address))) {
    if (performance.now() > endMs) throw new OptionError(`node does not answer after ${ANSWER_MS / 1000} s: ${address}`)
    await pause(POLL_MS)
  }
}

async function isAnswering(address: string): Promise<boolean> {
  const client = new RingClient(address, { timeoutMs: 1000 })
  try {
    await client.neighbours()
    return true
  } catch {
    return false
  } finally {
    client.close()
  }
}
