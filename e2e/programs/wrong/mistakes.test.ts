import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { MISTAKES, writeMistake } from './mistakes'

const folder = mkdtempSync(join(tmpdir(), 'torus-mistakes-'))
afterAll(() => rmSync(folder, { recursive: true }))

test('every mistake applies to its reference solution and gives a different program', () => {
  const sources = MISTAKES.map((mistake) => readFileSync(writeMistake(mistake, folder), 'utf8'))
  expect(new Set(sources).size).toBe(MISTAKES.length)
  expect(new Set(MISTAKES.map(({ name }) => name)).size).toBe(MISTAKES.length)
})

test('an edit that matches no place or several is refused', () => {
  const write = (old: string) => () => writeMistake({ ...MISTAKES[0]!, edits: [[old, '']] }, folder)
  expect(write('no such text')).toThrow('matches 0 times')
  expect(write('@handler')).toThrow(/matches \d\d? times/)
})
