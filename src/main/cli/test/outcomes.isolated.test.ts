/** The built command reports what happened when its output fails, its target refuses, or the user interrupts it. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { idSpace } from '../../../shared/ring/ids'
import { labRest } from '../../gateway/rest/lab-rest'
import { inlineLab, ok, settled } from '../../lab/test/testing'
import { apiSettings } from '../../startup/api-options'
import { buildCli } from './built-cli'
import { BROKEN_REPLIES, labProxy, nodeProxy } from './proxies'
import { cliRing } from './test-ring'

const isWindows = process.platform === 'win32'
const LARGE = 'v'.repeat(100_000)
/** A script that ends each write to standard output with a NUL, because a pipe does not keep writes apart. */
const MARK_WRITES = `
  const write = process.stdout.write.bind(process.stdout)
  process.stdout.write = (text, done) => write(text + '\\0', done)`

vi.stubEnv('TORUS_LAB_TOKEN', 'the-token-of-this-test-lab')
const lab = inlineLab()
const restOf = (values = {}) => labRest(lab, { ...apiSettings(values), host: '127.0.0.1', version: '0' })
const rest = restOf()
const words = { LAB: '', NODE: '', ID: '' }
let folder: string

beforeAll(async () => {
  folder = await buildCli()
  await ok(lab, 'lab.start', { count: 3, sampleKeys: 0 })
  await settled(lab, 3)
  const { nodes } = await ok(lab, 'lab.state', {})
  const [first = '', ...others] = nodes.map(({ id }) => id)
  Object.assign(words, { LAB: `http://127.0.0.1:${await rest.listen(0)}`, NODE: nodes[0]?.address, ID: first })
  await ok(lab, 'node.order', { node: first, order: { raft: { do: 'form', nodes: others } } })
  await put('large', LARGE)
  keyFile('few', 3)
})
afterAll(async () => {
  await rest.close()
  await lab.close()
  await rm(folder, { recursive: true, force: true })
})

interface Command {
  child: ChildProcess
  output: { out: string; err: string }
  ended: Promise<{ code: number | string; out: string; err: string }>
}

/** Starts a command, optionally as `"$@"` of a shell script. */
function start(line: string, script?: string): Command {
  const args = ['cli.cjs', ...line.split(' ').map((word) => words[word as keyof typeof words] ?? word)]
  const child =
    script === undefined
      ? spawn(process.execPath, args, { cwd: folder })
      : spawn('sh', ['-c', script, 'sh', process.execPath, ...args], { cwd: folder })
  onTestFinished(() => void child.kill('SIGKILL'))
  const output = { out: '', err: '' }
  child.stdout.on('data', (chunk) => (output.out += String(chunk)))
  child.stderr.on('data', (chunk) => (output.err += String(chunk)))
  return { child, output, ended: once(child, 'close').then(([code, signal]) => ({ code: code ?? signal, ...output })) }
}

const run = (line: string, script?: string) => start(line, script).ended
const put = (key: string, data: string) => ok(lab, 'key.put', { key, value: { encoding: 'utf8', data } })
const countOf = async (prefix: string) => (await ok(lab, 'key.list', { search: `${prefix}:`, limit: 1 })).total

function keyFile(prefix: string, count: number): string {
  const rows = Array.from({ length: count }, (_, i) => `${prefix}:${i},v\n`)
  writeFileSync(join(folder, `${prefix}.csv`), `key,value\n${rows.join('')}`)
  return `${prefix}.csv`
}

describe.skipIf(isWindows)('redirected output', () => {
  test.each([
    'snapshot export --at LAB',
    'get large --at LAB',
    'get large --json --at NODE',
    'completion bash',
    '--help'
  ])('%s reports a short write', async (line) => {
    // The limit would also truncate a coverage dump.
    expect(await run(line, 'unset NODE_V8_COVERAGE; ulimit -f 1; exec "$@" > cut')).toMatchObject({
      code: 2,
      err: 'torus-lab: file is too large for its file system: standard output\n'
    })
  })

  test
    .skipIf(!existsSync('/dev/full'))
    .each([
      'snapshot export --at LAB',
      'status --at NODE',
      'watch --at NODE',
      'node --listen 0',
      'sim --seed 1 --events 100',
      '--version'
    ])('%s reports a full disk', async (line) => {
    expect(await run(line, 'exec "$@" > /dev/full')).toMatchObject({
      code: 2,
      err: 'torus-lab: no space left on the disk: standard output\n'
    })
  })

  test.skipIf(!existsSync('/dev/full'))('a full disk does not affect a command without output', async () => {
    expect(await run('get absent --at NODE', 'exec "$@" > /dev/full')).toMatchObject({ code: 1 })
  })

  test('a file gets the exact bytes', async () => {
    expect(await run('get large --at NODE', 'printf a > whole; exec "$@" >> whole')).toMatchObject({ code: 0 })
    expect(readFileSync(join(folder, 'whole'), 'utf8')).toBe(`a${LARGE}`)
  })

  test.each(['snapshot export --at LAB', 'status --at NODE'])('%s stays quiet on a closed pipe', async (line) => {
    const { child, ended } = start(line)
    child.stdout?.destroy()
    expect(await ended).toMatchObject({ code: 141, err: '' })
  })

  test.each([
    'status --at LAB',
    'status --at NODE',
    'lookup a --at NODE',
    'group get config/list/ --at LAB',
    'order ID raft get name=config/list/a --at LAB'
  ])('%s prints its lines in one write, so that a reader may leave after the first', async (line) => {
    for (const name of ['config/list/a', 'config/list/b'])
      await ok(lab, 'node.order', { node: words.ID, order: { raft: { do: 'set', name, value: '1' } } })
    writeFileSync(join(folder, 'mark-writes.cjs'), MARK_WRITES)
    const { out, err } = await run(line, 'NODE_OPTIONS="--require ./mark-writes.cjs" exec "$@"')
    expect(out.split('\0').filter(Boolean), err).toEqual([expect.stringMatching(/^(.+\n){2,}$/)])
  })

  test('snapshot export /dev/stdout prints only the snapshot', async () => {
    const { out } = await run('snapshot export /dev/stdout --at LAB', '"$@" | cat')
    expect(JSON.parse(out)).toHaveProperty('format')
  })
})

describe('a lab that refuses requests', () => {
  async function limitedLab(): Promise<string> {
    const limited = restOf({ 'rate-limit': '1' })
    onTestFinished(() => limited.close())
    return `http://127.0.0.1:${await limited.listen(0)}`
  }

  test.each([
    'put a 1',
    'get large',
    'delete a',
    'lookup a',
    'import few.csv --yes',
    'status',
    'snapshot export',
    'group set config/a 1'
  ])('%s waits for the rate limit', async (line) => {
    const { code, err } = await run(`${line} --at ${await limitedLab()}`)
    expect(code, err).toBe(0)
  })

  test('watch waits for the rate limit', async () => {
    const { output } = start(`watch --at ${await limitedLab()}`)
    await expect.poll(() => put('seen', 'v').then(() => output.err + output.out)).not.toBe('')
    expect(output.err).toBe('')
  })

  test.each([{ status: 429, retryAfter: '3600' }, { status: 429 }, { status: 503 }])(
    'a put is not repeated after %j',
    async (refusal) => {
      let puts = 0
      const at = await labProxy(words.LAB, (command) => (command === 'key.put' && ++puts > 0 ? refusal : null))
      expect([(await run(`put a 1 --at ${at}`)).code, puts]).toEqual([1, 1])
    }
  )

  test.each(['put a 1', 'delete a', 'import few.csv --yes'])(
    '%s succeeds despite a failed follow-up call',
    async (line) => {
      let calls = 0
      const at = await labProxy(words.LAB, (command) =>
        command === 'lab.state' && ++calls === 1 ? { status: 500 } : null
      )
      expect(await run(`${line} --at ${at}`)).toMatchObject({
        code: 0,
        out: expect.stringMatching(/^(stored|deleted)/)
      })
    }
  )

  test('an import whose polls keep failing says that it may still be running', async () => {
    const at = await labProxy(words.LAB, (command) => (command === 'lab.state' ? { status: 500 } : null))
    expect(await run(`import few.csv --yes --at ${at}`)).toMatchObject({
      code: 1,
      err: expect.stringContaining('may still be running')
    })
  })

  test.each(Object.entries(BROKEN_REPLIES))(
    'an import whose reply is %s says that it may be running',
    async (prefix, relay) => {
      const at = await labProxy(words.LAB, () => null, { 'key.import': relay })
      expect(await run(`import ${keyFile(prefix, 3)} --at ${at}`)).toMatchObject({
        code: 1,
        err: expect.stringContaining('import may be running')
      })
      await expect.poll(() => countOf(prefix)).toBe(3)
    }
  )

  test.each([{ status: 401 }, { status: 404 }, { status: 413, body: '<h1>Too Large</h1>' }])(
    'an import that is refused with %j does not say that it may be running',
    async (refusal) => {
      const at = await labProxy(words.LAB, (command) => (command === 'key.import' ? refusal : null))
      expect(await run(`import few.csv --yes --at ${at}`)).toMatchObject({
        code: 2,
        err: expect.not.stringContaining('running')
      })
    }
  )

  test('order names an unknown node', async () => {
    expect(await run('order 0123456789 raft get name=config/a --at LAB')).toMatchObject({
      code: 2,
      err: 'torus-lab: unknown node: 0123456789\n'
    })
  })
})

// On Windows a signal kills a process outright.
describe.skipIf(isWindows)('Ctrl+C', () => {
  /** Interrupts a command while it waits for the answer to `call`, and then lets the target answer. */
  async function interrupted(line: string, call: string): Command['ended'] {
    const interrupt = async (): Promise<null> => (command.child.kill('SIGINT'), null)
    const at = await (call === 'a node'
      ? nodeProxy(words.NODE, interrupt)
      : labProxy(words.LAB, (name) => (name === call ? interrupt() : null)))
    const command = start(`${line} --at ${at}`)
    return command.ended
  }

  test.each([
    ['import early.csv --yes', 'settings.get', 130],
    ['import early.csv --yes', 'key.stake', 130],
    ['import early.csv --yes', 'a node', 130],
    // A shell reports this signal as 130.
    ['put early:0 new', 'settings.get', 'SIGINT'],
    ['delete early:0', 'a node', 'SIGINT']
  ])('%s writes nothing if it was waiting for %s', async (line, call, code) => {
    keyFile('early', 1)
    await put('early:0', 'old')
    expect(await interrupted(line, call)).toMatchObject({ code })
    expect((await ok(lab, 'key.get', { key: 'early:0' })).value?.data).toBe('old')
  })

  test('an import that waits for the rate limit is not sent again', async () => {
    const at = await labProxy(words.LAB, (name) => {
      if (name !== 'key.import' || command.child.killed) return null
      command.child.kill('SIGINT')
      return { status: 429, retryAfter: '20' }
    })
    const command = start(`import ${keyFile('limited', 3)} --at ${at}`)
    expect(await command.ended).toMatchObject({ code: 130, err: 'import cancelled · 0 of 3 keys stored\n' })
    expect(await countOf('limited')).toBe(0)
  })

  test('an import that the lab has already received exits with 130, and counts its keys', async () => {
    const { code, out } = await interrupted(`import ${keyFile('sent', 3)} --json`, 'key.import')
    expect([code, JSON.parse(out).stored]).toEqual([130, await countOf('sent')])
  })

  test.each([
    ['LAB', 50_000],
    ['NODE', 4000]
  ])('a cancelled import at a %s counts every key that it stored', async (at, count) => {
    const { child, ended } = start(`import ${keyFile(at, count)} --json --at ${at}`)
    await expect.poll(() => countOf(at), { interval: 5 }).toBeGreaterThan(100)
    child.kill('SIGINT')
    const { code, out } = await ended
    expect([code, JSON.parse(out)]).toMatchObject([130, { state: 'cancelled', stored: await countOf(at) }])
  })
})

test('a node of a 6-bit ring is reported with its width, and lookup accepts no other', async () => {
  const ring = await cliRing(1, idSpace(6))
  onTestFinished(() => ring.close())
  const at = `--at ${ring.addresses[0]}`
  for (const bits of [160, 8, 3])
    expect(await run(`lookup a ${at} --bits ${bits}`)).toMatchObject({
      code: 2,
      err: expect.stringContaining(`has ids of 6 bits, not of ${bits} bits`)
    })
  expect(await run(`lookup a ${at} --bits 6`)).toMatchObject({ code: 0 })
})
