/** `ring`: a ring of node processes that end together. */
import { spawn } from 'node:child_process'
import { setTimeout as pause } from 'node:timers/promises'
import type { Command } from 'commander'
import { MAX_PROCESSES } from '../../../shared/limits'
import { plural } from '../../../shared/util/words'
import { fileToken } from '../../startup/api-options'
import { nodeProgram } from '../../startup/node-program'
import { OptionError, wholeNumber } from '../../startup/options'
import { inParallel } from '../../util/parallel'
import { type Listening, NodeChild } from '../../host/remote/child-process'
import { RingClient } from '../../rpc/client/client'
import { EXIT } from '../../startup/exit-codes'
import { untilStopRequested } from '../stop'
import { printLine, printJson } from '../terminal'

/** Processes that start at once: each takes a processor for itself at first. */
const AT_ONCE = 4
/** How long a process that goes on by itself may take until it answers, ms, and how often it is asked. */
const ANSWER_MS = 30_000
const ASK_AGAIN_MS = 100

interface Flags {
  listen: string
  successors: string
  replicas: string
  stabilize: string
  observers?: string
  keep?: boolean
  json?: boolean
}

/** Adds the command to a parser; `finish` takes the exit code. */
export function addNodeRingCommand(program: Command, finish: (code: Promise<number>) => Promise<void>): void {
  program
    .command('ring')
    .description('run a ring of node processes until a signal ends them all')
    .argument('<count>', `number of nodes, at most ${MAX_PROCESSES}`)
    .option('--listen <port>', 'port of 127.0.0.1 for the first node; the others take those after it (free ones)', '0')
    .option('--successors <n>', 'length of the successor lists', '8')
    .option('--replicas <n>', 'copies of each record; with one, nodes of Torus and your own may join', '1')
    .option('--stabilize <time>', 'pause between rounds of a quiet ring', '2s')
    .option('--observers <file>', 'let whoever shows a token of this secret observe the nodes; made when it is missing')
    .option('--keep', 'the nodes go on when this command has ended: it wants --listen and --observers')
    .option('--json', 'say what happens as one JSON object a line')
    .action((count: string, flags: Flags) => finish(runRing(count, flags)))
}

async function runRing(text: string, flags: Flags): Promise<number> {
  const count = wholeNumber('count', text, { least: 1, most: MAX_PROCESSES, fallback: 1 })
  const port = wholeNumber('listen', flags.listen, { least: 0, most: 65_536 - count, fallback: 0 })
  const secret = flags.observers === undefined ? undefined : fileToken(flags.observers, 'secret')
  if (flags.keep === true) return keepRing(count, port, flags)
  const asked = untilStopRequested()
  const children: NodeChild[] = []
  const tell = (event: string, about: object, sentence: string): void =>
    flags.json === true ? printJson({ event, ...about }) : printLine(sentence)
  const start = async (i: number, join: readonly string[]): Promise<Listening> => {
    const child = new NodeChild(nodeProgram(), argsOf(port === 0 ? 0 : port + i, join, flags), secret)
    children.push(child)
    const { id, address } = await child.listening.catch(async (cause: Error) => {
      // Its command line is made of this one.
      throw (await child.ended) === `exit code ${EXIT.badInput}` ? new OptionError(cause.message) : cause
    })
    const self = { id, address }
    await child.running
    const { pid } = child
    tell('running', { ...self, pid }, `${self.address}  ${self.id}  process ${pid}`)
    void child.ended.then((how) => {
      if (!isOver) tell('ended', { ...self, pid, how }, `${self.address}  ended: ${how}`)
    })
    return self
  }
  let isOver = false
  const ring = async (): Promise<void> => {
    const first = await start(0, [])
    await inParallel(Array(count).keys(), AT_ONCE, async (i) => {
      if (i > 0 && !isOver) await start(i, [first.address])
    })
    tell('ring', { nodes: count, at: first.address }, `${plural(count, 'node is', 'nodes are')} on the ring.`)
    await Promise.all(children.map(({ ended }) => ended))
    if (!isOver) tell('over', {}, 'No node is left.')
  }
  try {
    await Promise.race([ring(), asked])
    return EXIT.done
  } finally {
    isOver = true
    for (const child of children) child.kill()
    await Promise.all(children.map(({ ended }) => ended))
  }
}

function argsOf(port: number, join: readonly string[], { successors, replicas, stabilize }: Flags): string[] {
  const settings = ['--successors', successors, '--replicas', replicas, '--stabilize', stabilize]
  return ['--listen', String(port), ...settings, ...(join.length === 0 ? [] : ['--join', ...join])]
}

/** Starts nodes that nobody holds, and answers when they do. */
async function keepRing(count: number, port: number, flags: Flags): Promise<number> {
  const { observers } = flags
  if (port === 0 || observers === undefined)
    throw new OptionError('--keep wants a port and a secret, by which the nodes are found again: --listen, --observers')
  const { command, args, env } = nodeProgram()
  const addresses = Array.from({ length: count }, (_, i) => `127.0.0.1:${port + i}`)
  const taken = await Promise.all(addresses.map((address) => isAnswering(address)))
  const other = addresses.find((_, i) => taken[i])
  if (other !== undefined) throw new OptionError(`a node runs there already: ${other}`)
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
    await pause(ASK_AGAIN_MS)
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
