import { info } from 'pyodide/pyodide-lock.json'
import { expect, test } from 'vitest'
import { EDITOR_PYTHON, OLDEST_PYTHON } from './python-versions'

const minorOf = (version: string): number => Number(version.split('.')[1])

test("the editor's version of Python is that of the installed Pyodide", () => {
  expect(info.python.split('.').slice(0, 2).join('.')).toBe(EDITOR_PYTHON)
})

test("the oldest supported version is older than the editor's", () => {
  expect(minorOf(OLDEST_PYTHON)).toBeLessThan(minorOf(EDITOR_PYTHON))
})
