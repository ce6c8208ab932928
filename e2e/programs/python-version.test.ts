/** Which errors of the installed Python are blamed on its version. */
import { spawnSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'
import { mayNeedNewerPython } from '../../src/main/programs/grading/python-version'
import { folderWith, lacks } from './testing'

const run = (source: string) =>
  spawnSync('python3', ['node.py'], { cwd: folderWith('version', 'node.py', `${source}\n`), encoding: 'utf8' })

describe.skipIf(lacks('python3'))('a newer Python', () => {
  test.each([
    'def f()\n    pass',
    'if len([1]) == 1\n    pass',
    'for key in {"a": 1}\n    pass',
    'if True:\npass',
    'x = (1,',
    'x = "a',
    'match = 1 1',
    'print(nothing)',
    'None.id',
    '1 + "a"',
    '{}["a"]',
    'import no_such_package',
    'import json\njson.loads("")',
    'raise SystemExit(3)'
  ])('does not help %j', (source) => {
    const { status, stderr } = run(source)
    expect([status === 0, mayNeedNewerPython(stderr)], stderr).toEqual([false, false])
  })

  test.each([
    'match 1:\n    case 1:\n        pass',
    'body = {"a": 1}\nprint(f"{body["a"]}")',
    'x = f"{\n1}"',
    'def f(\n    x,\n) -> Peer:\n    pass\nclass Peer: pass',
    'x = t"a"',
    'type Id = str',
    'def first[T](x: T):\n    pass',
    'class Box[T]:\n    pass',
    'try:\n    pass\nexcept* KeyError:\n    pass',
    'try:\n    pass\nexcept KeyError, ValueError:\n    pass',
    'def f(x: int | None):\n    pass',
    'class Peer:\n    def next(self) -> Peer:\n        pass',
    'class Peer:\n    next: Peer',
    'from itertools import batched',
    'import copy\ncopy.replace',
    'zip([], [], strict=True)',
    'int.from_bytes(b"a")'
  ])('may help %j, unless it runs already', (source) => {
    const { status, stderr } = run(source)
    expect(mayNeedNewerPython(stderr), stderr).toBe(status !== 0)
  })
})
