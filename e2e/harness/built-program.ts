/** Runs the built command line. */
import { join } from 'node:path'
import type { NodeRef } from '../../src/shared/model/types'
import { ROOT, startProgram, stopProgram } from './process'

const TOKEN = 'the-token-of-the-built-program'

export const CLI = join(ROOT, 'out/main/cli.cjs')

/** Runs a command to its end, and returns its output. Rejects if it fails. */
export async function runCli(args: string[], cwd?: string): Promise<string> {
  // `grade` starts many Node processes, and each starts more slowly if it must read certificates.
  const env = { NODE_EXTRA_CA_CERTS: undefined }
  const { ended, output } = startProgram(process.execPath, [CLI, ...args], env, cwd)
  if ((await ended) !== 0) throw new Error(`torus-lab ${args.join(' ')} failed:\n${output()}`)
  return output()
}

export interface ServedLab {
  get(path: string): Promise<string>
  call<Reply = unknown>(command: string, request?: object): Promise<Reply>
}

/** Runs `serve`, and `work` once its ring has started. */
export async function withLab<T>(
  args: string[],
  env: Record<string, string>,
  work: (lab: ServedLab) => Promise<T>
): Promise<T> {
  const command = [CLI, 'serve', '--no-open', ...args]
  const program = startProgram(process.execPath, command, { TORUS_LAB_TOKEN: TOKEN, ...env })
  try {
    const [origin] = await program.prints(/http:\/\/127\.0\.0\.1:\d+(?=\/)/)
    await program.prints(/\d+ (node is|nodes are) /)
    const send = async (path: string, init?: RequestInit): Promise<string> => {
      const response = await fetch(origin + path, { ...init, headers: { authorization: `Bearer ${TOKEN}` } })
      const text = await response.text()
      if (!response.ok) throw new Error(`${path} answered ${response.status}: ${text}`)
      return text
    }
    return await work({
      get: send,
      call: async (name, request = {}) =>
        JSON.parse(await send(`/api/lab/${name}`, { method: 'POST', body: JSON.stringify(request) }))
    })
  } finally {
    await stopProgram(program)
  }
}

/** Runs `node` on a data folder while `work` uses it. */
export async function withNode(folder: string, work: (node: NodeRef) => Promise<unknown>) {
  const program = startProgram(process.execPath, [CLI, 'node', '--json', '--data', folder])
  try {
    const [line] = await program.prints(/^.*"running".*\}$/m)
    await work(JSON.parse(line) as NodeRef)
  } finally {
    await stopProgram(program)
  }
}
