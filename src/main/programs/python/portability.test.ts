/** Runs lab_portability.py in the editor's Python. It only parses the programs, so Node is a safe place for it. */
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { createRequire } from 'node:module'
import { loadPyodide } from 'pyodide'
import { beforeAll, expect, test } from 'vitest'
import { OLDEST_PYTHON } from '../../../shared/programs/python-versions'

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), 'utf8')
let notesOn: (source: string) => [line: number, text: string][]

beforeAll(async () => {
  const python = await loadPyodide({ indexURL: dirname(createRequire(import.meta.url).resolve('pyodide')) })
  python.runPython(read('lab_portability.py'))
  const check = python.runPython('import json; lambda *values: json.dumps(notes_on(*values))')
  notesOn = (source) => JSON.parse(check(source, OLDEST_PYTHON))
})

const NEWER: [source: string, line: number, text: string][] = [
  ['body = {"key": 1}\nprint(f"put {body["key"]}")', 2, 'cannot reuse the quotes'],
  ['print(f"{f"{1}"}")', 1, 'cannot reuse the quotes'],
  ['print(f"{\'\\n\'.join([])}")', 1, 'no backslash'],
  ['print(f"{1 +\n1}")', 1, 'line break'],
  ['def f(a: Later): pass\nclass Later: pass', 1, 'before `Later` is defined'],
  ['class A:\n  def f(self) -> A: pass', 2, 'before `A` is defined'],
  ['class node:\n  ids: List[str] = []', 2, 'before `List` is defined'],
  ['def f(a: str | None): pass', 1, 'such as `|`'],
  ['def f(a: list(str)): pass', 1, 'square brackets'],
  ['Id = str | None', 1, '`typing.Union`'],
  ['Store = dict[str, str | None]', 1, '`typing.Union`'],
  ['Id = str\nMaybeId = Id | None', 2, '`typing.Union`'],
  ['Id = str\nKey = int\nEither = Id | Key', 3, '`typing.Union`'],
  ['class A: pass\nclass B: pass\nclass node:\n  Either = list[A | B]', 4, '`typing.Union`'],
  [
    'from __future__ import annotations\nfrom typing import List, Any\nIds: Any = List[str] | List[int]',
    3,
    '`typing.Union`'
  ],
  ['isinstance(1, int | str)', 1, 'a tuple of types'],
  ['x = 1\nmatch x:\n  case 1:\n    pass\ny = 2', 2, 'Pattern matching'],
  ['try: pass\nexcept KeyError, IndexError: pass', 2, 'cannot read this line'],
  ['type Id = str', 1, 'cannot read this line'],
  ['{(1,): 2}[*[1]]', 1, 'parentheses'],
  ['from itertools import pairwise', 1, 'does not have `pairwise`'],
  ['import typing as t\nt.Self', 2, 'does not have `Self`'],
  ['from bisect import bisect\nbisect([], 1, key=abs)', 2, 'no `key=` in `bisect`'],
  ['int.from_bytes(b"a")', 1, 'byte order'],
  ['(5).bit_count()', 1, '`bit_count`']
]

const PORTABLE = [
  "body = {'key': 1}\nprint(f\"put {body['key']!r:>{3}} \\n {{\\\"}}\", f'''{body[\"key\"]} ' {\n1}''')",
  'from __future__ import annotations\ndef f(a: Later | None): pass',
  'def f(a: "Later", b: dict[str, int]):\n  c: Later | None = None',
  'from typing import *\ndef f(a: Optional[str]): pass',
  'try:\n  import typing\nexcept ImportError: pass\nclass A:\n  Id = str\n  a: typing.List[Id]',
  'def anext(a): pass\nanext({1} | {2})\nmerged = dict() | {}',
  'import enum, re\nclass F(enum.Flag):\n  A = B = 1\nx = F.A | F.B\ny = re.I | re.M\ns = set([1])\nt = s | s\nd = {1: s}\nd[1] | s',
  'int.from_bytes(b"a", "big")\n{(1,): 2}[(*[1],)]'
]

test.each(NEWER)('marks what the oldest Python cannot run: %j', (source, line, text) => {
  expect(notesOn(source)).toEqual([[line, expect.stringContaining(text)]])
  expect(notesOn(source)[0]?.[1]).toContain(`Python ${OLDEST_PYTHON}`)
})

test('marks a breakpoint and a sleep, which fail only in a process', () => {
  expect(notesOn('from time import sleep\nbreakpoint()\nsleep(0.1)').map(([line]) => line)).toEqual([2, 3])
})

test.each([...PORTABLE, 'def unfinished('])('marks nothing in %j', (source) => {
  expect(notesOn(source)).toEqual([])
})

test('marks nothing in the starter', () => {
  expect(notesOn(read('../../../../resources/starters/node.py'))).toEqual([])
})
