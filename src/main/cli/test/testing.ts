/** Runs commands inside a test, and captures their output and exit code. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { runCommandLine } from '../run'

export interface Ran {
  readonly code: number
  readonly out: string
  readonly err: string
}

interface Written {
  out: string
  err: string
}

/** Several commands may run at once, so each captures its own output. */
const running = new AsyncLocalStorage<Written>()

for (const [stream, name] of [
  [process.stdout, 'out'],
  [process.stderr, 'err']
] as const) {
  const write = stream.write.bind(stream) as (...args: unknown[]) => boolean
  stream.write = ((chunk: string | Uint8Array, ...rest: unknown[]) => {
    const mine = running.getStore()
    if (mine === undefined) return write(chunk, ...rest)
    mine[name] += typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString('latin1')
    const done = rest.find((one): one is () => void => typeof one === 'function')
    done?.()
    return true
  }) as typeof stream.write
}

const outputs = new WeakMap<Promise<Ran>, Written>()

/** What a command that still runs has written so far. */
export function printed(command: Promise<Ran>): string {
  return outputs.get(command)?.out ?? ''
}

/** Runs a command to its end and returns its output. Binary output is decoded as Latin-1. */
export function ran(...args: string[]): Promise<Ran> {
  const written: Written = { out: '', err: '' }
  const command = running.run(written, async () => {
    const code = await runCommandLine(args)
    return { code, ...written }
  })
  outputs.set(command, written)
  return command
}
