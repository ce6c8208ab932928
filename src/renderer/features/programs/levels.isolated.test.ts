import { beforeEach, expect, test, vi } from 'vitest'
import { type Levels, levelsStore, runLevels } from './levels'

const lab = vi.hoisted(() => ({ failing: [] as number[], played: [] as number[] }))

vi.mock('../../state/queries/session', () => ({
  sendRequest: async (_: string, { level }: { level: number }) => {
    lab.played.push(level)
    const failure = lab.failing.includes(level) ? {} : null
    return { ok: true, value: { level, failure, outcome: failure === null ? 'passed' : 'failed' } }
  }
}))

/** Runs a program that fails these levels. Returns the order of play, and the final results. */
async function run(...failing: number[]): Promise<[played: string, results: string]> {
  Object.assign(lab, { failing, played: [] })
  await runLevels()
  const results = [...levelsStore.get().results.values()].map(({ level, outcome }) => `${level} ${outcome}`)
  return [lab.played.join(' '), results.sort().join(', ')]
}

beforeEach(async () => {
  const levels = [1, 2, 3].map((level) => ({ level, name: '', about: '', bonus: false, result: null }))
  const list: Levels['list'] = { program: 'node.py', saved: null, levels, optional: [] }
  levelsStore.update((before) => ({ ...before, list, results: new Map() }))
  expect(await run(3)).toEqual(['1 2 3', '1 passed, 2 passed, 3 failed'])
})

test('a run begins with the level that failed last, and in order once all have passed', async () => {
  expect(await run(3)).toEqual(['3 1 2', '1 passed, 2 passed, 3 failed'])
  expect(await run()).toEqual(['3 1 2', '1 passed, 2 passed, 3 passed'])
  expect((await run())[0]).toBe('1 2 3')
})

test('if an earlier level fails now, the results are those of a run in order', async () => {
  expect(await run(1, 3)).toEqual(['3 1', '1 failed'])
})

test('a chosen level goes first, and keeps its result although an earlier level fails', async () => {
  Object.assign(lab, { failing: [1], played: [] })
  await runLevels(2)
  const { results, chosen } = levelsStore.get()
  expect([lab.played, [...results.keys()], chosen]).toEqual([[2, 1], [2, 1], 2])
})
