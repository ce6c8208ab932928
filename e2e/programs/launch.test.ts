import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, expect, test } from 'vitest'
import { hiddenCause, isWindowsCommand } from '../../src/main/programs/exit-cause'
import { environmentOf, tidyOutput } from '../../src/main/programs/launch'
import { passedOn } from '../../src/main/programs/toolchain-variables'

const folder = mkdtempSync(join(tmpdir(), 'torus launch-'))
afterAll(() => rmSync(folder, { recursive: true }))

test('PATHEXT omits .JS for `node node.js`, so that Windows does not take the script for the interpreter', () => {
  const own = { PATHEXT: '.EXE;.JS;.PY' }
  expect(environmentOf('node node.js', own)['PATHEXT']).toBe('.EXE;.PY')
  expect(environmentOf('py node.py', own)['PATHEXT']).toBe(own.PATHEXT)
})

test("the teacher's settings of Python do not reach a program", () => {
  const own = { PYTHONUNBUFFERED: '1', PYTHONOPTIMIZE: '2', PYTHONWARNINGS: 'error', PYTHONHASHSEED: 'random' }
  expect(environmentOf('python3 node.py', own)).toEqual(environmentOf('python3 node.py', {}))
  expect(environmentOf('python3 node.py', { PYTHONPATH: 'lib' })).toMatchObject({ PYTHONPATH: 'lib' })
})

test.each(['FORCE_COLOR', 'PYTHON_COLORS'])('%s does not put escape codes into the errors of a program', (name) =>
  expect(environmentOf('python3 node.py', { [name]: '1' })).not.toHaveProperty(name)
)

test.each([
  ['HTTPS_PROXY', 'http://ada:secret@proxy:3128', 'http://proxy:3128'],
  ['http_proxy', 'ada:secret@proxy:3128', 'proxy:3128'],
  ['all_proxy', 'socks5h://ada@uni.edu:s/e,c@ret@[::1]:1080/', 'socks5h://[::1]:1080/'],
  ['HTTP_PROXY', 'http://proxy:3128', 'http://proxy:3128'],
  ['GOPROXY', 'https://a:b@one/go,token@two|https://c:d@e@three,direct', 'https://one/go,two|https://three,direct'],
  ['GOPROXY', 'https://one/@course,file:///home/a@b/go', 'https://one/@course,file:///home/a@b/go'],
  ['GOPATH', '/home/ada@uni.edu/go', '/home/ada@uni.edu/go']
])('a graded program gets %s=%s without credentials, unless --env names it', (name, value, passed) => {
  const valueWith = (variables?: string[]) => environmentOf('./node', { [name]: value }, variables)[name]
  expect([valueWith([]), valueWith([name]), valueWith()]).toEqual([passed, value, value])
})

test.each([
  ['Python', 'PATH HOME PYENV_ROOT PYENV_VERSION CONDA_PREFIX VIRTUAL_ENV PYTHONPATH', 'CONDA_TOKEN PYPI_TOKEN'],
  ['Node', 'NVM_DIR NVM_BIN NODE_PATH', 'NODE_AUTH_TOKEN NPM_TOKEN NVM_AUTH_HEADER'],
  ['Go', 'GOROOT GOPATH GOCACHE GOMODCACHE GOFLAGS XDG_CACHE_HOME', 'GOOGLE_API_KEY GOAUTH'],
  ['Java', 'JAVA_HOME CLASSPATH', 'JAVA_KEYSTORE_PASSWORD JAVA_TOOL_OPTIONS'],
  ['Rust', 'CARGO_HOME RUSTUP_HOME RUSTUP_TOOLCHAIN', 'CARGO_REGISTRY_TOKEN'],
  ['.NET', 'DOTNET_ROOT NUGET_PACKAGES', 'NUGET_API_KEY'],
  ['C', 'CC CPATH LIBRARY_PATH LD_LIBRARY_PATH PKG_CONFIG_PATH SDKROOT', 'SSH_AUTH_SOCK'],
  ['a proxy', 'HTTPS_PROXY https_proxy no_proxy SSL_CERT_FILE', 'GITHUB_TOKEN']
])('a graded program gets the variables for %s, and no secret', (_, needed, secret) => {
  const valued = (names: string, value: string) => Object.fromEntries(names.split(' ').map((name) => [name, value]))
  const environment = environmentOf('./node', { ...valued(needed, 'needed'), ...valued(secret, 'secret') }, [])
  expect(environment).toMatchObject(valued(needed, 'needed'))
  expect(JSON.stringify(environment)).not.toContain('secret')
})

test("a graded program gets Windows' own variables, in any case", () => {
  const names = [
    'Path',
    'SYSTEMROOT',
    'ComSpec',
    'PATHEXT',
    'LocalAppData',
    'USERPROFILE',
    'ProgramFiles(x86)',
    'course'
  ]
  const own = Object.fromEntries(names.map((name) => [name, 'a@b']))
  expect(passedOn({ ...own, Https_Proxy: 'a@b' }, ['COURSE'], 'win32')).toEqual({ ...own, Https_Proxy: 'b' })
  expect(passedOn({ course: '' }, ['COURSE'], 'linux')).toEqual({})
})

test('a mistyped command is recognized without the message of cmd.exe', () => {
  writeFileSync(join(folder, 'python.EXE'), '')
  const exists = (command: string) => isWindowsCommand({ command, folder: tmpdir() }, { PATH: folder })
  expect(['python node.py', `"${join(folder, 'python')}" x`, 'cd src && x'].map(exists)).toEqual([true, true, true])
  expect(exists('pyhton node.py')).toBe(false)
})

test.skipIf(process.platform === 'win32').each([
  ['sh run.sh', 'python3 node.py\r\n', 'run.sh has Windows line endings'],
  ['sh run.sh', '\ufeffpython3 node.py\n', 'byte order mark'],
  ['./run.sh', '#!/bin/sh\n', 'not executable'],
  ['python3 node.py', Buffer.from('\ufeffprint()', 'utf16le'), 'UTF-16'],
  ['python3 node.py', '{\\rtf1 print()}', 'rich text'],
  ['python3 node.py', '#!/usr/bin/python3\r\nprint()\r\n', 'none']
])('the hidden cause for %s with %j is: %s', (command, content, cause) => {
  for (const file of ['run.sh', 'node.py']) writeFileSync(join(folder, file), content)
  expect(hiddenCause({ command, folder }) ?? 'none').toContain(cause)
})

test('output names files relative to the folder of the program', () => {
  const file = join(folder, 'node.mjs')
  const text = `Picked up JAVA_TOOL_OPTIONS: -Xmx1g\n${file} ${pathToFileURL(file).href} ${join(homedir(), 'lib')}`
  expect(tidyOutput(text, folder)).toBe(`node.mjs node.mjs ${join('~', 'lib')}`)
})

test("AddressSanitizer's report ends with its summary, not with its memory map", () => {
  const summary = 'SUMMARY: AddressSanitizer: heap-buffer-overflow node.cpp:8 in main\n'
  const map =
    'Shadow bytes around the buggy address:\n  0x0c04: 00\n=>0x0c05: fa\nShadow byte legend (one):\n  Addressable: 00\n'
  expect(tidyOutput(`${summary}${map}==7==ABORTING\n`, '/tmp/x')).toBe(`${summary}==7==ABORTING\n`)
})
