/** Torus's service, called by clients whose stubs the official Python and Go tools generate from torus.proto. */
import { execFile } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { messageOf } from '../../src/shared/util/errors'
import type { Lab } from '../../src/main/lab/lab'
import { inlineLab, ok, settled } from '../../src/main/lab/test/testing'

const ROOT = resolve(import.meta.dirname, '../..')
const SOURCES = join(import.meta.dirname, 'torus-clients')
const CACHE = join(ROOT, 'node_modules/.cache/torus-lab/torus-clients')
const PYTHON_PACKAGES = ['grpcio==1.86.1', 'grpcio-tools==1.86.1']
const GRPC_GO = 'v1.86.0'
const GO_TOOLS = [
  'google.golang.org/protobuf/cmd/protoc-gen-go@v1.36.12',
  'google.golang.org/grpc/cmd/protoc-gen-go-grpc@v1.6.2'
]
const SET_UP_MS = 600_000
const exec = promisify(execFile)
const run = (command: string, args: string[], options: object = {}) =>
  exec(command, args, { timeout: SET_UP_MS, ...options })

const python = join(CACHE, 'venv/bin/python')

/** A Python with the tools, and the stubs of torus.proto. */
async function setUpPython(): Promise<string> {
  if (!existsSync(python)) {
    await run('python3', ['-m', 'venv', join(CACHE, 'venv')])
    await run(python, ['-m', 'pip', 'install', '--quiet', ...PYTHON_PACKAGES])
  }
  const folder = join(CACHE, 'python')
  mkdirSync(folder, { recursive: true })
  const outputs = [`--python_out=${folder}`, `--grpc_python_out=${folder}`]
  await run(python, ['-m', 'grpc_tools.protoc', `-I${join(ROOT, 'proto')}`, ...outputs, 'torus.proto'])
  cpSync(join(SOURCES, 'client.py'), join(folder, 'client.py'))
  return join(folder, 'client.py')
}

/** Builds the Go client from its stubs. Python's package provides protoc for both languages. */
async function setUpGo(): Promise<string> {
  const bin = join(CACHE, 'bin')
  const env = { ...process.env, GOBIN: bin }
  for (const tool of GO_TOOLS) {
    const name = tool.replace(/^.*\/|@.*$/g, '')
    if (!existsSync(join(bin, name))) await run('go', ['install', tool], { env })
  }
  const folder = join(CACHE, 'go')
  mkdirSync(join(folder, 'protogen'), { recursive: true })
  const stubs = join(folder, 'protogen')
  const mapped = 'Mtorus.proto=toruslab.test/client/protogen'
  await run(python, [
    '-m',
    'grpc_tools.protoc',
    `-I${join(ROOT, 'proto')}`,
    `--plugin=protoc-gen-go=${join(bin, 'protoc-gen-go')}`,
    `--plugin=protoc-gen-go-grpc=${join(bin, 'protoc-gen-go-grpc')}`,
    `--go_out=${stubs}`,
    `--go_opt=paths=source_relative,${mapped}`,
    `--go-grpc_out=${stubs}`,
    `--go-grpc_opt=paths=source_relative,${mapped}`,
    'torus.proto'
  ])
  cpSync(join(SOURCES, 'main.go'), join(folder, 'main.go'))
  writeFileSync(
    join(folder, 'go.mod'),
    `module toruslab.test/client\n\ngo 1.27\n\nrequire google.golang.org/grpc ${GRPC_GO}\n`
  )
  await run('go', ['mod', 'tidy'], { cwd: folder })
  await run('go', ['build', '-o', join(bin, 'torus-client'), '.'], { cwd: folder })
  return join(bin, 'torus-client')
}

/** Sets up the clients. If something is missing, the tests are skipped locally and fail in CI. */
async function clients(): Promise<{ script: string; program: string } | { missing: string }> {
  const made = existsSync(join(CACHE, 'bin/torus-client'))
  if (!process.env['CI'] && !made) return { missing: `CI=1 sets them up: python3, ${PYTHON_PACKAGES.join(' ')}, go` }
  mkdirSync(CACHE, { recursive: true })
  try {
    return { script: await setUpPython(), program: await setUpGo() }
  } catch (cause) {
    return { missing: messageOf(cause) }
  }
}

const found = await clients()
const missing = 'missing' in found ? found.missing : null
if (missing !== null)
  process.stderr.write(`Torus's clients are ${process.env['CI'] ? 'missing' : 'left out'}: ${missing}\n`)

describe.skipIf(missing !== null && !process.env['CI'])('clients of Torus', () => {
  let lab: Lab
  let address = ''
  let id = ''

  beforeAll(async () => {
    if (missing !== null) throw new Error(missing)
    lab = inlineLab()
    await ok(lab, 'lab.start', { count: 3, sampleKeys: 0 })
    const { nodes } = await settled(lab, 3)
    address = nodes[0]?.address ?? ''
    id = nodes[0]?.id ?? ''
  })
  afterAll(() => lab?.close())

  it("in Go can also be generated from the lab's own files, without a mapping", async () => {
    const stubs = mkdtempSync(join(tmpdir(), 'torus-stubs-'))
    onTestFinished(() => rmSync(stubs, { recursive: true }))
    const files = readdirSync(join(ROOT, 'proto')).filter((name) => name !== 'own-node.proto')
    const plugin = `--plugin=protoc-gen-go=${join(CACHE, 'bin/protoc-gen-go')}`
    await run(python, ['-m', 'grpc_tools.protoc', `-I${join(ROOT, 'proto')}`, plugin, `--go_out=${stubs}`, ...files])
    expect(readdirSync(join(stubs, 'toruslab.test/toruslab'))).toEqual(
      expect.arrayContaining(['ring.pb.go', 'storage.pb.go'])
    )
  })

  it('in Python call all 22 methods', async () => {
    const { stdout } = await run(python, ['script' in found ? found.script : '', address])
    expect(JSON.parse(stdout)).toEqual({
      ping: 'pong',
      id: id.replace(/^(00)+/, ''),
      successor: expect.stringMatching(/^[0-9a-f]+$/),
      predecessor: expect.stringMatching(/^[0-9a-f]+$/),
      set: true,
      get: [true, '7600'],
      hash: expect.stringMatching(/^[0-9a-f]+$/),
      hops: true,
      owner: true,
      with_path: true,
      next_to_itself: true,
      closest: true,
      fingers: 160,
      transfer: [1, true],
      transferred: [true, true],
      set_replica: true,
      get_replica: 'copy',
      no_replica: false,
      bulk: [true, 1, true],
      delete: [true, true],
      deleted: false,
      notify: 'UNKNOWN',
      empty_key: 'UNKNOWN',
      leaving: [true, true, true]
    })
  })

  it('in Go read what we write, and we what they write', async () => {
    const { stdout } = await run('program' in found ? found.program : '', [address])
    expect(JSON.parse(stdout)).toEqual({
      ping: 'pong',
      id: id.replace(/^(00)+/, ''),
      set: true,
      get: [true, '7600'],
      hops: true,
      owner: true,
      fingers: 160,
      bulk: 2,
      replica: '1',
      delete: true,
      deleted: false,
      empty_key: 'Unknown'
    })
  })
})
