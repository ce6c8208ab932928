import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { describe, expect, test } from 'vitest'
import { OptionError } from './options'
import { appArguments, readCommandLine } from './command-line'

const command = { description: '', load: () => Promise.reject(new Error('not loaded here')) }
const COMMANDS = { serve: command, get: command }
const read = (...args: string[]) => readCommandLine(args, '1.2.3', COMMANDS, 'linux')

describe('command line of the installed program', () => {
  test('opens a window with the ring from the settings', () => {
    expect(read()).toEqual({ kind: 'window', ring: {}, file: null, link: null, profile: null, api: null })
  })

  test.each([
    ['http://127.0.0.1:4318/', 'http://127.0.0.1:4318'],
    ['http://127.0.0.1:4318/v1/traces', 'http://127.0.0.1:4318'],
    ['http://127.0.0.1:4318/otlp/v1/traces/', 'http://127.0.0.1:4318/otlp']
  ])("reads the collector's base URL from %s", (given, otlp) => {
    expect(read('--api-port', '0', '--otlp', given)).toMatchObject({ api: { settings: { otlp } } })
  })

  test('reads the REST API options, which all need --api-port', () => {
    const api = { port: 8080, settings: { allowOrigins: ['http://localhost:3000'], nodePorts: true, otlp: null } }
    expect(read('--api-port', '8080', '--allow-origin=http://localhost:3000', '--node-ports')).toMatchObject({ api })
    expect(() => read('--otlp', 'http://127.0.0.1:4318')).toThrow(new OptionError('--otlp needs --api-port'))
    expect(() => read('--node-ports')).toThrow(new OptionError('--node-ports needs --api-port'))
    expect(() => read('--api-port', 'x')).toThrow(
      new OptionError('--api-port is not a whole number from 0 to 65535: x')
    )
    expect(() => read('--api-port=0', '--trust-origin', 'localhost')).toThrow('--trust-origin is not an origin')
  })

  test('reads the Torus token from its file', () => {
    const file = join(mkdtempSync(join(tmpdir(), 'torus-token-')), 'token')
    writeFileSync(file, 'secret\n')
    expect(read('--torus-token', file)).toMatchObject({ kind: 'window', torusToken: 'secret' })
    expect(() => read('--torus-token=/no/such')).toThrow('--torus-token cannot be read')
  })

  test('takes values after a space or an equals sign', () => {
    const wanted = { ring: { nodes: 3, sampleKeys: 5 }, profile: resolve('/p') }
    expect(read('--nodes', '3', '--sample-keys=5', '--user-data-dir=/p')).toMatchObject(wanted)
    expect(read('--nodes=3', '--sample-keys', '5', '--user-data-dir', '/p')).toMatchObject(wanted)
  })

  test('takes relative paths from where it was started', () => {
    expect(read('--user-data-dir=relprof')).toMatchObject({ profile: resolve('relprof') })
    expect(read('--user-data-dir', './p', '--open=я 1.json')).toMatchObject({
      profile: resolve('p'),
      file: resolve('я 1.json')
    })
  })

  test('takes one file, with --open or as a plain argument', () => {
    expect(read('--open', 'a.torus.json')).toMatchObject({ file: resolve('a.torus.json') })
    expect(read('a.torus.json', '--no-sandbox')).toMatchObject({ file: resolve('a.torus.json') })
    expect(() => read('--open=a', 'b')).toThrow(new OptionError('more than one file: b'))
  })

  test('takes one link, and a file by its URL', () => {
    const link = 'torus-lab://key/user%3A0013'
    expect(read('--no-sandbox', link)).toMatchObject({ file: null, link })
    expect(read('a.torus.json', link)).toMatchObject({ file: resolve('a.torus.json'), link })
    expect(() => read(link, 'torus-lab://node/8f22')).toThrow(
      new OptionError('more than one link: torus-lab://node/8f22')
    )
    expect(read(pathToFileURL('/tmp/a b.torus.json').href)).toMatchObject({ file: resolve('/tmp/a b.torus.json') })
    expect(() => read('file://elsewhere/%')).toThrow(new OptionError('not a local file: file://elsewhere/%'))
  })

  test.each([[['--class', 'cs451']], [['--class=cs451']]])("leaves grade its own %j, but not Chromium's", (option) => {
    const commands = { grade: { description: '' }, serve: { description: '' } } as never
    const after = (command: string) =>
      readCommandLine(['--class=lab', command, ...option, '--no-sandbox'], '1', commands)
    expect(after('grade')).toEqual({ kind: 'command', args: ['grade', ...option] })
    expect(after('serve')).toEqual({ kind: 'command', args: ['serve', ...option.slice(1)] })
  })

  test('passes a command its arguments, without Chromium switches', () => {
    const args = ['--no-sandbox', 'serve', '--port=0', '--ozone-platform=headless', '--no-open', '--help']
    expect(read(...args)).toEqual({ kind: 'command', args: ['serve', '--port=0', '--no-open', '--help'] })
    expect(read('get', '--json', 'serve')).toEqual({ kind: 'command', args: ['get', '--json', 'serve'] })
    expect(read('put')).toMatchObject({ kind: 'window', file: resolve('put') })
    expect(read('get', '--', '--name')).toEqual({ kind: 'command', args: ['get', '--', '--name'] })
  })

  test('names an option that is given twice', () => {
    expect(() => read('--nodes=3', '--nodes=4')).toThrow(new OptionError('option given twice: --nodes'))
  })

  test('takes --vnodes, and not its former name', () => {
    expect(read('--vnodes', '4')).toMatchObject({ ring: { virtualNodes: 4 } })
    expect(() => read('--places=4')).toThrow(new OptionError('unknown option: --places'))
  })

  test('takes one value for each use of a repeatable option', () => {
    const origins = ['http://localhost:1', 'http://localhost:2']
    const args = origins.flatMap((origin) => ['--allow-origin', origin])
    expect(read('--api-port=0', ...args, 'a.torus.json')).toMatchObject({
      api: { settings: { allowOrigins: origins } },
      file: resolve('a.torus.json')
    })
  })

  test('distinguishes values that start with a dash from options', () => {
    expect(read('--open=-a')).toMatchObject({ file: resolve('-a') })
    expect(read('--', '--nodes')).toMatchObject({ file: resolve('--nodes') })
    expect(() => read('--open', '--nodes=3')).toThrow(
      new OptionError('--open is missing its value (write --open=--nodes=3 if that is its value)')
    )
    expect(() => read('--nodes', '-1')).toThrow('--nodes is not a whole number from 0 to 1024: -1')
    expect(() => read('--version=2')).toThrow(new OptionError('--version takes no value: 2'))
  })

  test('prints version and usage', () => {
    expect(read('--version')).toEqual({ kind: 'print', text: 'torus-lab 1.2.3\n' })
    expect(read('--help')).toMatchObject({ kind: 'print', text: expect.stringContaining('--open FILE') })
  })

  test('names unknown options and missing values', () => {
    expect(() => read('--nodez=3')).toThrow(new OptionError('unknown option: --nodez'))
    expect(() => read('-x')).toThrow(
      new OptionError('unknown option: -x (put -- before an argument that starts with a dash)')
    )
    expect(() => read('-5')).toThrow(new OptionError('unknown option: -5'))
    expect(read('--', '-5')).toMatchObject({ file: resolve('-5') })
    expect(() => read('--open')).toThrow(new OptionError('--open is missing its value'))
    expect(() => read('--user-data-dir=')).toThrow(new OptionError('--user-data-dir is missing its value'))
    expect(() => read('--open=')).toThrow('--open is missing its value')
    expect(() => read('--nodes=many')).toThrow('--nodes is not a whole number from 0 to 1024: many')
  })
})

describe('a leading --', () => {
  const onWindows = (args: string[]) => readCommandLine(args, '1.2.3', COMMANDS, 'win32')

  /** Whether Electron on Windows would exit: before any `--`, an argument follows one that starts like a URL. */
  function isRefused(args: string[]): boolean {
    const checked = args.includes('--') ? args.slice(0, args.indexOf('--')) : args
    return checked.slice(0, -1).some((arg) => /^[a-z][^\s:]+:/i.test(arg))
  }

  test('is skipped before a command', () => {
    const command = { kind: 'command', args: ['get', 'user:1', '--json'] }
    expect(read('--no-sandbox', '--', ...command.args)).toEqual(command)
    expect(onWindows(['--', ...command.args])).toEqual(command)
  })

  test.each([
    [['--open', 'file:///C:/a.torus.json', '--nodes=3']],
    [['torus-lab://node/8f22', '--disable-gpu', '--', '-file']]
  ])('lets the window start on Windows with %j', (args) => {
    const passed = appArguments(args, 'win32')
    expect([isRefused(args), isRefused(passed)]).toEqual([true, false])
    expect(passed.indexOf('--disable-gpu')).toBeLessThan(passed.indexOf('--'))
    expect(onWindows(passed)).toEqual(read(...args))
  })

  test('leaves options as options on Windows, where torus-lab.cmd always adds it', () => {
    expect(onWindows(['--', '--version'])).toEqual(read('--version'))
    expect(onWindows(['--'])).toEqual(read())
  })
})
