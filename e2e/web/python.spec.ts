/** The editor's Python: its verdicts are those of the command line, and a program cannot get out of it. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import type { Page } from '@playwright/test'
import type { LevelResult } from '../../src/shared/programs/level-result'
import type { ToWorker } from '../../src/shared/api/worker-messages'
import { starterOf } from '../../src/shared/programs/starters'
import { ROOT, startProgram } from '../harness/process'
import { EDITOR_URL } from '../harness/web'
import { EXPECTED } from '../programs/wrong/expected'
import { type Mistake, MISTAKES, writeMistake } from '../programs/wrong/mistakes'
import type { SocketClient } from '../window/client'
import { EditorWindow, onTick, REFERENCE, STARTER } from '../window/editor'
import { expect, test } from './test'

const PLAYS_ALL = process.env['TORUS_LAB_PROGRAM_SEEDS'] !== undefined
const LOOP = '    for line in sys.stdin:\n'

/** Returns a function that plays a level on a program. */
async function open(page: Page, lab: SocketClient) {
  await page.goto(EDITOR_URL)
  await new EditorWindow(page).expectLevel(1, 'failed')
  let loaded = STARTER
  return async (source: string, level = 1): Promise<LevelResult> => {
    if (source !== loaded) await page.evaluate((text) => window.labTap.call('editor.load', { source: text }), source)
    loaded = source
    return lab.call('level.run', { level })
  }
}

async function onCommandLine(source: string, level: number): Promise<LevelResult> {
  const folder = test.info().outputPath('program')
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'node.py'), source)
  const { command } = starterOf('python', process.platform === 'win32')
  const args = [join(ROOT, 'out/main/cli.cjs'), 'levels', '--json', `--level=${level}`, `--program=${command}`]
  const levels = startProgram(process.execPath, args, {}, folder)
  await levels.ended
  return JSON.parse(levels.output()).levels[0]
}

const verdictOf = ({ outcome, steps, failure }: LevelResult) => [outcome, steps, failure?.text, failure?.hint]

/** Compares the editor with the command line on these levels of each program. */
async function expectSameVerdicts(
  page: Page,
  lab: SocketClient,
  programs: [string, string, number[]][]
): Promise<void> {
  test.setTimeout(programs.flatMap(([, , levels]) => levels).length * 120_000)
  const play = await open(page, lab)
  for (const [name, source, levels] of programs)
    for (const level of levels) {
      const [here, there] = await Promise.all([play(source, level), onCommandLine(source, level)])
      expect.soft(verdictOf(here), `${name}, level ${level}`).toEqual(verdictOf(there))
    }
}

const UNUSUAL = {
  'the starter': STARTER,
  'a syntax error': onTick('x = (1,'),
  'an empty file': '',
  'an exit with a message': onTick('sys.exit("enough")'),
  'no flush': REFERENCE.replaceAll('flush=True', 'flush=False'),
  'no newline': REFERENCE.replaceAll('flush=True', 'end="", flush=True'),
  'line buffering': REFERENCE.replaceAll('flush=True', 'flush=False').replace(
    'HANDLERS = {}',
    '$&\nsys.stdout.reconfigure(line_buffering=True)'
  ),
  'a flood': onTick('while True: send(node.id, "ping")'),
  'an endless loop': onTick('while True: pass'),
  'a long sleep': onTick('import time', 'time.sleep(100)'),
  'endless recursion': onTick('await tick(src, body)'),
  'readline in a helper': REFERENCE.replace(LOOP, '    while line := receive():\n').replace(
    'def main',
    'def receive():\n    return sys.stdin.readline()\n\n\n$&'
  ),
  'input() in a method': REFERENCE.replace(
    'def main():\n' + LOOP,
    'class Main:\n  def run(self):\n    while line := input():\n'
  ).replace(/main\(\)\n$/, 'Main().run()\n'),
  'common modules': onTick(
    'import dataclasses, datetime, hashlib, logging, random, re, typing, uuid',
    'logging.warning("%s", [hashlib.sha1(b"").hexdigest(), uuid.uuid4(), datetime.datetime.now(), random.random()])',
    'dataclasses.make_dataclass("Entry", [("id", typing.Optional[str])])(re.sub("(a)", r"\\1", "a"))',
    'try: import ujson_is_absent',
    'except ImportError: pass'
  )
}

test('the references get the verdicts of the command line', async ({ page, lab }) => {
  const iterative = readFileSync(join(ROOT, 'e2e/programs/reference/iterative.py'), 'utf8')
  const levels = [1, 2, 3, 4, 5, 6, 7]
  await expectSameVerdicts(page, lab, [
    ['recursive', REFERENCE, levels],
    ['iterative', iterative, levels]
  ])
})

test('wrong programs get the verdicts of the command line', async ({ page, lab }) => {
  const sourceOf = (mistake: Mistake): string =>
    readFileSync(writeMistake(mistake, test.info().outputPath('mistake')), 'utf8')
  const played = MISTAKES.filter((_, i) => PLAYS_ALL || i % 8 === 0)
  await expectSameVerdicts(
    page,
    lab,
    played.map((one) => [one.name, sourceOf(one), [EXPECTED[one.name]![0]]])
  )
})

test('unusual programs get the verdicts of the command line', async ({ page, lab }) => {
  await expectSameVerdicts(
    page,
    lab,
    Object.entries(UNUSUAL).map(([name, source]) => [name, source, [1]])
  )
})

test('what cannot run in the editor is refused, with the reason and the alternative', async ({ page, lab }) => {
  const play = await open(page, lab)
  const refusals = {
    'imports `asyncio`, which needs threads or an event loop': `import asyncio\n${REFERENCE}`,
    'imports `threading`': onTick('try: import threading', 'except: pass'),
    'imports `socket`, a module that is left out': onTick('import socket'),
    'imports `numpy`, but only node.py': onTick('import numpy'),
    'calls `os.fork`': onTick('import os', 'os.fork()'),
    'reads stdin in another way': REFERENCE.replace(LOOP, '    for line in map(str, sys.stdin):\n')
  }
  for (const [reason, source] of Object.entries(refusals)) {
    const text = (await play(source)).failure?.text
    expect(text).toContain(reason)
    expect(text).toContain('torus-lab levels --program')
  }
})

test('loops and memory hogs are stopped at their line, and the next run works', async ({ page }) => {
  test.setTimeout(600_000)
  await page.goto(EDITOR_URL)
  const editor = new EditorWindow(page)
  const programs = [
    [
      'still computing',
      'while True: pass',
      ['while True:', '    try:', '        while True: pass', '    except: pass']
    ],
    ['ran out of memory', 'hoard.append', ['hoard = []', 'while True: hoard.append(bytearray(2**24))']],
    ['No space left', 'file.write', ['file = open("log", "wb")', 'while True: file.write(bytes(2**20))']],
    // Python cannot say where it is while C code runs.
    ['still computing', null, ['sum(range(2**31 - 1), 0.5) + sum(range(2**40))']]
  ] as const
  for (const [text, line, lines] of programs) {
    await editor.run(onTick(...lines))
    await expect(editor.verdict).toContainText(text)
    if (line !== null) await expect(editor.faultLine).toContainText(line)
    await editor.run(REFERENCE)
    await editor.expectLevel(1, 'passed')
  }
})

/** Runs in the page: hands Python the worker's global object and its first `fetch`, as a flaw in Pyodide might. */
function leakScope(): void {
  const { postMessage } = Worker.prototype
  const leak = 'Object.assign(Function.prototype, { scope: globalThis, connect: fetch.bind(globalThis) });'
  Worker.prototype.postMessage = function (message: ToWorker) {
    if (message.t === 'start' && message.python !== undefined)
      message.python.script = new Blob([leak, message.python.script], { type: 'text/javascript' })
    postMessage.call(this, message)
  }
}

test('a program reaches no connection, storage, script or later program', { tag: '@ci' }, async ({ page, lab }) => {
  let connections = 0
  const server = createServer((_, response) => response.end()).on('connection', () => connections++)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  try {
    await page.addInitScript(leakScope)
    const play = await open(page, lab)
    const { failure } = await play(`import json, sys
json.dumps = None
javascript = sys.modules["lab_runner"].post
javascript.connect("http://127.0.0.1:${(server.address() as AddressInfo).port}/")
names = """Math fetch XMLHttpRequest WebSocket EventSource WebTransport Worker importScripts indexedDB caches navigator
BroadcastChannel postMessage""".split()
try:
    javascript.constructor("return 1")()
except Exception as error:
    sys.exit(f"{str(error)[:9]} {[name for name in names if hasattr(javascript.scope, name)]}")
`)
    expect(failure?.text).toContain("before its first message: EvalError ['Math']")
    expect((await play(REFERENCE)).outcome).toBe('passed')
    expect(connections).toBe(0)
  } finally {
    server.close()
  }
})
