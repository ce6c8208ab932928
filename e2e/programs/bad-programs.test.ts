/** A program that breaks the protocol or a limit gets a sentence that names the cause, and leaves no process. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'vitest'
import { listProcesses } from '../../src/main/programs/process-tree'
import { folderWith, lacks, play, reference } from './testing'

const NODE = reference('iterative.py').replace('import sys\n', 'import os, sys, time\n')
/** The reference, with these lines at the start of its tick. The hogs among them are bounded. */
const onTick = (...lines: string[]): string =>
  NODE.replace('def tick(src, body):\n', `def tick(src, body):\n${lines.map((line) => `    ${line}\n`).join('')}`)
const sleeper = 'if os.fork() == 0: time.sleep(150); os._exit(0)'

const PROGRAMS: Record<string, { source: string; message: RegExp; command?: string; stepMs?: number }> = {
  'has no such command': { source: '', command: 'no-such-program', message: /could not be started with .*not found/ },
  'has no such file': { source: '', command: 'python3 nod.py', message: /could not be started with .*can't open file/ },
  'does not compile': { source: 'def tick(:\n', message: /exited with code 1 before its first message: SyntaxError/ },
  'exits at once': { source: '', message: /exited with code 0 before its first message\.$/ },
  'prints to stdout': { source: onTick('print("tick!")'), message: /a line to stdout that is not JSON: "tick!"/ },
  'never flushes': {
    source: NODE.replaceAll('flush=True', 'flush=False'),
    stepMs: 500,
    message: /did not flush stdout/
  },
  'omits the newline': {
    source: NODE.replaceAll('flush=True', 'end="", flush=True'),
    stepMs: 2000,
    message: /newline/
  },
  throws: { source: onTick('1 / 0'), message: /^On a tick, node \w+ exited with code 1: ZeroDivisionError/ },
  loops: {
    source: onTick('end = time.time() + 150', 'while time.time() < end: pass'),
    stepMs: 2000,
    message: /^On a tick, node \w+ was still computing after 2 s, as in an endless loop/
  },
  blocks: {
    source: onTick('time.sleep(150)'),
    stepMs: 1000,
    message: /did not answer `state` within 1 s: it is blocked/
  },
  floods: { source: onTick('for i in range(5000): send(node.id, "ping")'), message: /sent more than 1,000 messages/ },
  'writes a huge line': { source: onTick('send(node.id, "ping", data="x" * 2**21)'), message: /more than 1 MiB/ },
  'eats memory': { source: onTick('hoard = b"x" * (1100 << 20)', 'time.sleep(150)'), message: /ran out of memory/ },
  'is a script with CRLF': {
    source: '#!/usr/bin/env python3\r\nprint()\r\n',
    command: 'exec ./node.py',
    message: /node\.py has Windows line endings \(CRLF\)/
  },
  forks: {
    source: onTick('for i in range(40):', `    ${sleeper}`, 'time.sleep(150)'),
    message: /^On a tick, node \w+ forked more than 32 processes/
  },
  'exits and leaves a child': { source: onTick(sleeper, 'sys.exit(3)'), message: /exited with code 3/ },
  'reports a number as an id': { source: onTick('node.predecessor = 7'), message: /reported 7 as its predecessor/ },
  'reports one successor without a list': {
    source: NODE.replace('successors=node.successors,', 'successors=node.id,'),
    message: /as its successors, which must be a list/
  }
}

// Only Linux limits memory and lists processes.
describe.skipIf(lacks('python3') || process.platform !== 'linux').concurrent('bad programs', () => {
  for (const [name, { source, message, command = 'python3 node.py', stepMs = null }] of Object.entries(PROGRAMS))
    test(`a program that ${name}`, async ({ expect }) => {
      const folder = folderWith(name, 'node.py', source)
      const { failure } = await play(folder, 1, {
        command: `echo $$ >> pids; ${command}`,
        stepMs
      })
      expect(failure?.text).toMatch(message)
      expect(JSON.stringify(failure)).not.toContain(folder)
      const pids = readFileSync(join(folder, 'pids'), 'utf8').trim().split('\n').map(Number)
      await expect.poll(() => listProcesses().filter(({ group }) => pids.includes(group))).toEqual([])
    })
})

describe.skipIf(lacks('python3') || process.platform !== 'linux').concurrent('right programs on any machine', () => {
  test('a launcher may wait for longer than a step', async ({ expect }) => {
    const folder = folderWith('launcher', 'node.py', NODE)
    expect((await play(folder, 1, { command: 'sleep 3; python3 node.py', stepMs: 1000 })).failure).toBeNull()
  })

  test('a program may reserve 2 GiB of address space without exceeding the memory limit', async ({ expect }) => {
    const source = onTick('import mmap', 'mmap.mmap(-1, 2**31, flags=mmap.MAP_PRIVATE)')
    expect((await play(folderWith('reserves', 'node.py', source), 1)).failure).toBeNull()
  })

  test('Python reads UTF-8, whatever the locale', async ({ expect }) => {
    const source = onTick('assert sys.flags.utf8_mode and sys.stdin.encoding == "utf-8"')
    const command = 'LC_ALL=C.UTF-8 python3 node.py'
    expect((await play(folderWith('utf-8', 'node.py', source), 1, { command })).failure).toBeNull()
  })
})
