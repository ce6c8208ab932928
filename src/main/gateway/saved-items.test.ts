import { mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { PREFERENCES_KEY, PROGRESS_KEY } from '../../shared/api/saved-items'
import { SavedItemFiles } from './saved-items'

let folder = ''
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'torus-lab-items-'))))
afterEach(() => rmSync(folder, { recursive: true, force: true }))

const rowOf = (learner: string) => ({
  learner,
  lesson: 'a',
  question: 'b',
  answer: '1',
  truth: '1',
  right: true,
  at: ''
})
const resultsOf = (learner: string) => ({ learner, rows: [rowOf(learner)], done: [] })
const exchange = (changes = {}) => new SavedItemFiles(folder).exchange(changes)

test('changes are merged field by field, and nothing else is stored', async () => {
  await exchange({ [PREFERENCES_KEY]: { theme: 'dark', layers: { keys: false } }, 'torus-lab.door': { secret: 's' } })
  const { items } = await exchange({ [PREFERENCES_KEY]: { layers: { arcs: false } } })
  expect(items[PREFERENCES_KEY]).toEqual({ theme: 'dark', layers: { keys: false, arcs: false } })
  expect(readdirSync(folder)).toEqual(['preferences.json'])
})

test('a lab waits while another one writes, and keeps its results', async () => {
  const lock = join(folder, 'lessons.json.lock')
  writeFileSync(lock, '')
  const waiting = exchange({ [PROGRESS_KEY]: resultsOf('Ben') })
  writeFileSync(join(folder, 'lessons.json'), JSON.stringify(resultsOf('Ada')))
  rmSync(lock)
  await waiting
  expect((await exchange()).items[PROGRESS_KEY]).toEqual({
    learner: 'Ben',
    rows: [rowOf('Ada'), rowOf('Ben')],
    done: []
  })
})

test('the lock of a lab that was killed is taken over', async () => {
  writeFileSync(join(folder, 'lessons.json.lock'), '')
  utimesSync(join(folder, 'lessons.json.lock'), 0, 0)
  expect((await exchange({ [PROGRESS_KEY]: resultsOf('Ada') })).problems).toEqual({})
  expect(readdirSync(folder)).toEqual(['lessons.json'])
})

test('a damaged file is set aside, not overwritten', async () => {
  writeFileSync(join(folder, 'lessons.json'), '{"rows":[')
  expect((await exchange({ [PROGRESS_KEY]: resultsOf('Ada') })).items[PROGRESS_KEY]).toEqual(resultsOf('Ada'))
  expect(readFileSync(join(folder, 'lessons.bad.json'), 'utf8')).toBe('{"rows":[')
})

test('a lab without a folder says so', async () => {
  expect((await new SavedItemFiles(undefined).exchange({})).problems[PROGRESS_KEY]).toBe('there is no home folder')
})
