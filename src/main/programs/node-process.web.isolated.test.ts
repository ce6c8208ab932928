import { expect, onTestFinished, test, vi } from 'vitest'
import { NodeProcess, STEP_LIMIT_MS, usedMsOf } from './node-process.web'

const { request } = vi.hoisted(() => ({ request: vi.fn<() => Promise<unknown>>() }))
vi.mock('./python/code', () => ({
  currentCode: () => ({ interpreter: () => ({ request }), log: () => {} }),
  newNodeNumber: () => 1
}))

/** The time that a level is charged for a node whose steps take this long. */
async function chargedFor(stepsMs: number[]): Promise<number> {
  let nowMs = 0
  const now = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => now.mockRestore())
  const process = new NodeProcess('0a', { stepMs: STEP_LIMIT_MS } as never)
  const state = { src: '0a', dest: 'lab', body: { type: 'state_ok', in_reply_to: 1 } }
  for (const [number, stepMs] of stepsMs.entries()) {
    request.mockImplementationOnce(async () => {
      nowMs += stepMs
      return [`${JSON.stringify(state)}\n`, '', [], null, '']
    })
    await process.step({ number, received: { src: 'lab', dest: '0a', body: { type: 'tick' } }, sent: [] })
  }
  return usedMsOf([{ process }])
}

test('the editor charges a level neither the start of Python nor short steps', async () => {
  expect(await chargedFor([3000, 199, 199, 199])).toBe(0)
})

test('the editor charges a level long steps, each up to the limit of a step', async () => {
  expect(await chargedFor([0, 200, 1000, 10 * STEP_LIMIT_MS])).toBe(1200 + STEP_LIMIT_MS)
})
