import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { LabState } from '../../shared/model/types'
import type { Batch } from '../../shared/model/schemas/stream'
import { RunWriter, savedRuns, readRun, runName } from './run-writer'
import { Recording } from './recording'

let folder = ''
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'torus-lab-run-'))))
afterEach(() => rmSync(folder, { recursive: true, force: true }))

const EMPTY = { seq: 0, atMs: 0, nodes: [], transfers: [], tasks: [], keys: 0, density: [] } as unknown as LabState

/** Batch `n`, with incompressible text. */
const batch = (n: number): Batch => ({
  ...{ kind: 'batch', firstSeq: n, lastSeq: n, atMs: n * 100, nodes: [], removedNodes: [], transfers: [], tasks: [] },
  events: [{ type: 'user', action: 'key.put', text: noise(n), nodes: [], seq: n, atMs: n * 100 }],
  ...{ droppedPulses: 0, rpcs: 0, keys: n }
})
const noise = (n: number): string => Array.from({ length: 40 }, (_, i) => Math.sin(n * 100 + i).toString(36)).join('')

async function keep(run: string, count: number): Promise<void> {
  const recording = new Recording(EMPTY, { blockMs: 500 })
  const refuse = (reason: string): never => {
    throw new Error(reason)
  }
  await recording.keepIn(new RunWriter(folder, run, { mostBytes: 60_000, fileBytes: 10_000 }, refuse))
  for (let n = 1; n <= count; n++) recording.append(batch(n))
  await recording.keepIn(null)
}

test('runs stay within their limit: the oldest files are deleted, and reading the rest reports that', async () => {
  const [old, other] = [runName(1e12, 1), runName(1e12 + 5, 2)]
  await keep(old, 20)
  expect((await savedRuns(folder)).map(({ run }) => run)).toEqual([old])
  await keep(other, 400)
  const runs = await savedRuns(folder)
  expect(runs.map(({ run, startedAt, isOpen }) => ({ run, startedAt, isOpen }))).toEqual([
    { run: other, startedAt: 1e12 + 5, isOpen: false }
  ])
  const names = readdirSync(join(folder, other))
  const bytes = names.reduce((sum, name) => sum + statSync(join(folder, other, name)).size, 0)
  expect(bytes).toBe(runs[0]?.bytes)
  expect(bytes).toBeLessThanOrEqual(60_000)
  expect(bytes).toBeGreaterThan(40_000)
  const { blocks, errors } = await readRun(join(folder, other), async (path) => readFileSync(path, 'utf8'))
  expect(errors).toEqual([expect.stringMatching(/^older parts were deleted to free space: \d+ files$/)])
  expect(Recording.ofBlocks(blocks).at(Infinity).state).toMatchObject({ keys: 400, seq: 400 })
})

test('the lines of the open block stay in order if an earlier block ends while they wait for the disk', async () => {
  const run = runName(1e12, 1)
  const writer = new RunWriter(folder, run, { mostBytes: 60_000, fileBytes: 10_000 }, expect.unreachable)
  writer.begin(JSON.stringify(EMPTY))
  writer.add(JSON.stringify(batch(1)), [])
  const ended = writer.end(null, '')
  writer.add(JSON.stringify(batch(2)), [])
  await ended
  await writer.end(null, '')
  const { blocks, errors } = await readRun(join(folder, run), async (path) => readFileSync(path, 'utf8'))
  expect(errors).toEqual([])
  expect(Recording.ofBlocks(blocks).at(Infinity).state).toMatchObject({ keys: 2, seq: 2 })
})
