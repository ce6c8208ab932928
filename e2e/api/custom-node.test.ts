/** The custom nodes of examples/, in each language, as members of a lab's ring. */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { afterEach, beforeAll, describe, expect, it } from 'vitest'
import { ran } from '../../src/main/cli/test/testing'
import type { Lab } from '../../src/main/lab/lab'
import { inlineLab, ok, settled } from '../../src/main/lab/test/testing'
import { hashId } from '../../src/main/rpc/wire/hash'
import { RingClient } from '../../src/main/rpc/client/client'
import { inArc, SPACE_160 } from '../../src/shared/ring/ids'
import { followsHandOffRules } from './custom-node-contract'

const ROOT = resolve(import.meta.dirname, '../..')
const CACHE = join(ROOT, 'node_modules/.cache/torus-lab/own-node')
const PROTO = join(ROOT, 'proto/own-node.proto')
const SET_UP_MS = 600_000
const WAIT = { interval: 20 }
const KEYS = 24

let lab: Lab | null = null
/** The node that was started last, and all of them. */
let child: ChildProcess | null = null
const children: ChildProcess[] = []
const clients: RingClient[] = []
afterEach(async () => {
  for (const one of children.splice(0)) one.kill('SIGKILL')
  for (const client of clients.splice(0)) client.close()
  await lab?.close()
})

/** Starts a custom node and resolves with the address that it prints. */
function started({ command, args: first, cwd }: Program, args: string[]): Promise<string> {
  child = spawn(command, [...first, ...args], { cwd, stdio: ['ignore', 'pipe', 'inherit'] })
  children.push(child)
  let output = ''
  return new Promise((found, failed) => {
    child?.on('exit', (code) => failed(new Error(`node ended with ${code}: ${output}`)))
    child?.stdout?.on('data', (bytes: Buffer) => {
      output += bytes.toString()
      const at = / at (\S+:\d+)/.exec(output)
      if (at !== null) found(at[1] as string)
    })
  })
}

/** Tells the node that was started last to leave, and resolves with its exit code. */
function leave(): Promise<number | null> {
  return new Promise((resolve) => child?.on('exit', resolve).kill('SIGTERM'))
}

function clientOf(address: string): RingClient {
  const client = new RingClient(address)
  clients.push(client)
  return client
}

const exec = promisify(execFile)
const run = (command: string, args: string[], options: object = {}) =>
  exec(command, args, { timeout: SET_UP_MS, ...options })

interface Program {
  command: string
  args: string[]
  cwd: string
}

/** Compiles the example with the repository's TypeScript compiler. */
async function inTypeScript(): Promise<Program> {
  const cwd = join(CACHE, 'typescript')
  mkdirSync(cwd, { recursive: true })
  writeFileSync(join(cwd, 'package.json'), '{"type":"module"}')
  const tsc = join(ROOT, 'node_modules/typescript/bin/tsc')
  await run(process.execPath, [tsc, '-p', join(ROOT, 'examples/typescript'), '--outDir', cwd])
  return { command: process.execPath, args: [join(cwd, 'node.js')], cwd }
}

async function inPython(): Promise<Program> {
  const cwd = join(CACHE, 'python')
  const python = join(CACHE, 'venv/bin/python')
  mkdirSync(cwd, { recursive: true })
  if (!existsSync(join(CACHE, 'venv/made'))) {
    await run('python3', ['-m', 'venv', join(CACHE, 'venv')])
    await run(python, ['-m', 'pip', 'install', '--quiet', '-r', join(ROOT, 'examples/python/requirements.txt')])
    writeFileSync(join(CACHE, 'venv/made'), '')
  }
  const outputs = [`--python_out=${cwd}`, `--grpc_python_out=${cwd}`]
  await run(python, ['-m', 'grpc_tools.protoc', `-I${join(ROOT, 'proto')}`, ...outputs, 'own-node.proto'])
  cpSync(join(ROOT, 'examples/python/node.py'), join(cwd, 'node.py'))
  return { command: python, args: [join(cwd, 'node.py')], cwd }
}

/** Go's generated code is committed, so only the compiler is needed. */
async function inGo(): Promise<Program> {
  mkdirSync(CACHE, { recursive: true })
  const program = join(CACHE, 'go-node')
  await run('go', ['build', '-o', program, '.'], { cwd: join(ROOT, 'examples/go') })
  return { command: program, args: [], cwd: CACHE }
}

/** What each language needs, and how to check that it is installed. */
const LANGUAGES = {
  TypeScript: { tool: [process.execPath, '--version'], made: null, build: inTypeScript },
  Python: { tool: ['python3', '--version'], made: join(CACHE, 'venv/made'), build: inPython },
  Go: { tool: ['go', 'version'], made: join(CACHE, 'go-node'), build: inGo }
} as const

/** Why a language is skipped: its tool is not installed, or its packages would have to be downloaded. */
async function whyNot({
  tool: [command, ...args],
  made
}: (typeof LANGUAGES)[keyof typeof LANGUAGES]): Promise<string | null> {
  if (process.env['CI']) return null
  if (made !== null && !existsSync(made)) return 'its packages are not fetched yet, which CI=1 does'
  return run(command, args).then(
    () => null,
    () => `${command} is not on this machine`
  )
}

for (const [language, of] of Object.entries(LANGUAGES)) {
  const missing = await whyNot(of)
  if (missing !== null) process.stderr.write(`The custom node in ${language} is skipped: ${missing}\n`)

  describe.skipIf(missing !== null)(`a custom node in ${language}`, () => {
    let program: Program
    beforeAll(async () => {
      program = await of.build()
    }, SET_UP_MS)

    it('joins, takes its range, serves it, and gives it back when it leaves', async () => {
      lab = inlineLab()
      await ok(lab, 'lab.start', { count: 3, sampleKeys: KEYS })
      const { nodes } = await settled(lab, 3)
      const contact = nodes[0]?.address ?? ''
      const address = await started(program, ['127.0.0.1:0', contact, ...(language === 'TypeScript' ? [PROTO] : [])])
      const custom = clientOf(address)
      const { node } = await custom.ping()
      // It takes its range from its successor, and both neighbours know it.
      await expect.poll(async () => (await custom.neighbours()).servedFrom, WAIT).not.toBeNull()
      await expect
        .poll(() => lab?.model.state().health, WAIT)
        .toMatchObject({
          level: 'ideal',
          strangers: [{ ...node, kind: 'own', flaws: [] }],
          sentence: expect.stringContaining('1 foreign node: no guarantees for its keys')
        })
      const { warning } = await ok(lab, 'snapshot.export', {})
      expect(warning).toBe('snapshot may lack keys of 1 node that the lab does not run')
      const ours = clientOf(contact)
      await custom.put('from outside', Buffer.from('1'))
      expect(Buffer.from((await ours.get('from outside')).value).toString()).toBe('1')
      for (let i = 0; i < KEYS; i++) {
        await ours.put(`key ${i}`, Buffer.from(String(i)))
        expect(Buffer.from((await custom.get(`key ${i}`)).value).toString()).toBe(String(i))
      }
      // Find a key that the custom node owns, however small its arc is.
      const from = (await custom.neighbours()).servedFrom ?? ''
      let n = 0
      while (!inArc(from, hashId(SPACE_160, `own ${n}`), node.id)) n++
      expect(await ours.put(`own ${n}`, Buffer.from('mine'))).toMatchObject({ owner: node })
      expect(Buffer.from((await ours.get(`own ${n}`)).value).toString()).toBe('mine')
      expect((await custom.delete('key 0')).existed).toBe(true)
      expect((await ours.get('key 0')).found).toBe(false)
      // A lab node joins at a random position, and the ring stays intact.
      await ok(lab, 'node.add', {})
      await expect.poll(() => lab?.model.state().health, WAIT).toMatchObject({ level: 'ideal', live: 4 })
      expect(await leave()).toBe(0)
      await settled(lab, 4)
      for (let i = 1; i < KEYS; i++) expect((await ours.get(`key ${i}`)).found).toBe(true)
      expect((await ours.get(`own ${n}`)).found).toBe(true)
      // It stays in the successor lists of farther nodes until they have stabilized.
      await expect.poll(() => lab?.model.state().health.strangers, WAIT).toBeUndefined()
      await expect.poll(() => lab?.model.state().health, WAIT).toMatchObject({ level: 'ideal', lostKeys: 0 })
    })

    it('takes over from a neighbour that dies, and is alone again', async () => {
      const rest = language === 'TypeScript' ? [PROTO] : []
      const first = await started(program, ['127.0.0.1:0', '', ...rest])
      const custom = clientOf(first)
      const { node } = await custom.ping()
      const second = await started(program, ['127.0.0.1:0', first, ...rest])
      const other = (await clientOf(second).ping()).node
      const neighbours = () => custom.neighbours()
      await expect
        .poll(neighbours, WAIT)
        .toMatchObject({ predecessor: other, successors: [other], servedFrom: other.id })
      child?.kill('SIGKILL')
      await expect.poll(neighbours, WAIT).toMatchObject({ predecessor: node, successors: [node], servedFrom: node.id })
    })

    it('passes check-node without violations', async () => {
      const address = await started(program, ['127.0.0.1:0', ...(language === 'TypeScript' ? ['', PROTO] : [])])
      const { code, out } = await ran('check-node', address, '--json')
      expect(JSON.parse(out), out).toMatchObject({ ok: true, flaws: [], node: { address } })
      expect(code).toBe(0)
    })

    followsHandOffRules(async (contact) => ({
      address: await started(program, ['127.0.0.1:0', contact, ...(language === 'TypeScript' ? [PROTO] : [])]),
      leave
    }))
  })
}
