/**
 * Generated users who do not wait. Every caption, close-up, status and replay must be true. `FUZZ_SEED` sets the first
 * seed, and `TORUS_LAB_USERS` the number of runs.
 */
import { afterAll, expect, test } from 'vitest'
import { generateRun, playRun, shortestRun } from './oracle/user'

const FIRST_SEED = Number(process.env['FUZZ_SEED'] ?? 1)
const RUNS = Number(process.env['TORUS_LAB_USERS'] ?? 36)

const totals = { frames: 0, briefFrames: 0, replays: 0, briefReplays: 0, unjudged: 0 }

afterAll(() => {
  if (process.env['TORUS_LAB_USERS'] !== undefined) process.stdout.write(`${JSON.stringify(totals)}\n`)
})

test.each(Array.from({ length: RUNS }, (_, i) => FIRST_SEED + i))('the window stays true, seed %i', async (seed) => {
  const run = generateRun(seed)
  const { errors, counts } = await playRun(run)
  for (const name of Object.keys(totals) as (keyof typeof totals)[]) totals[name] += counts[name]
  if (errors.length === 0) return
  const shortest = await shortestRun(run)
  const { errors: remaining, transcript } = await playRun(shortest)
  expect(remaining, `shortest run: ${JSON.stringify(shortest)}\n${transcript}\n`).toEqual([])
})
