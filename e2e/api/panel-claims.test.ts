/** What the panels say about a ring, against what its nodes did. */
import { readFileSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { playSimulated } from '../../src/main/cli/commands/scenario-run'
import { ok, settled, virtualLab, waitFor } from '../../src/main/lab/test/testing'
import { readScenario } from '../../src/main/scenario/read'
import { clockRows, clocksSummary } from '../../src/renderer/features/clocks/clock-rows'
import { entryAt, entryWords, type GroupFigure, groupFigure } from '../../src/renderer/features/raft/group-figure'
import { applyUpdate, EMPTY_LAB } from '../../src/renderer/state/model/lab-view'
import { guarantee } from '../../src/shared/wording/predicates'
import { nodeLabel } from '../../src/shared/ring/ids'

async function started(count: number) {
  const lab = virtualLab()
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count })
  return { lab, ids: (await settled(lab, count)).nodes.map(({ id }) => id) }
}

it('the Invariants panel guarantees a predicate only while it holds', async () => {
  const { lab, ids } = await started(16)
  const health = () => lab.model.state().health
  const whole = guarantee(health())
  expect(whole).toMatch(/are guaranteed/)
  // One crash violates only L0, which is not part of the invariant.
  await ok(lab, 'node.crash', { node: ids[15]! })
  await waitFor(lab, () => expect(health().broken).toEqual(['L0']))
  expect(guarantee(health())).toBe(whole)
  await settled(lab, 15)

  await ok(lab, 'fault.preset', { preset: 'split-brain', nodes: ids.slice(0, 8) })
  await waitFor(lab, () => expect(health().predicates.find(({ name }) => name === 'D4')?.level).toBe('broken'))
  expect(health().regime).toBe('full')
  expect(guarantee(health())).not.toMatch(/are guaranteed/)

  await ok(lab, 'fault.clear', {})
  await settled(lab, 15)
  expect(guarantee(health())).toBe(whole)
})

it('the Raft panel predicts an overwrite only for entries that lose, all through figure 8', async () => {
  const file = new URL('../../resources/scenarios/raft-figure-8.jsonc', import.meta.url)
  const lab = virtualLab()
  const figures: GroupFigure[] = []
  let view = EMPTY_LAB
  lab.subscribe((update) => {
    view = applyUpdate(view, update, 0).view
    const figure = groupFigure(view.nodes)
    if (figure !== null) figures.push(figure)
  })
  expect((await playSimulated(readScenario(readFileSync(file, 'utf8')), 'figure 8', lab)).failures).toEqual([])
  const index = 7
  const end = figures.findLast(({ commit }) => commit > index)!
  const winner = entryAt(end.members[0]!, index)?.term
  expect(winner).toBe(3)
  const conflicts = figures.filter((figure) => entryWords(figure, index).includes('conflicting'))
  expect(conflicts).not.toEqual([])
  for (const figure of conflicts) {
    const prediction = /[^.]*will be overwritten/.exec(entryWords(figure, index))?.[0] ?? ''
    const named = figure.members.filter(({ id }) => prediction.includes(nodeLabel(id)))
    expect(named.map((member) => entryAt(member, index)?.term)).not.toContain(winner)
  }
})

it('the Clocks panel measures all clocks against one reference', async () => {
  const { lab, ids } = await started(5)
  const [skewed = '', ...others] = ids
  const rows = () => clockRows(lab.model.state().nodes, lab.model.state().faults, lab.model.atMs())
  const offsets = () => rows().map(({ offMs }) => Math.round(offMs / 100) / 10)
  const follow = async (nodes: string[]) => {
    for (const node of nodes) await ok(lab, 'node.order', { node, order: { time: { do: 'follow', nodes: [skewed] } } })
    await lab.time.pass(2000)
  }
  await ok(lab, 'fault.set', { faults: [{ kind: 'clock', nodes: skewed, offsetMs: 5000 }] })
  expect(clocksSummary(rows())).toBe('All within 5.0 s')

  await follow(others.slice(0, 2))
  expect.soft(offsets()).toEqual([5, 5, 5, 0, 0])
  expect(clocksSummary(rows())).toBe('All within 5.0 s')

  await follow(others.slice(2))
  expect.soft(offsets().map(Math.abs)).toEqual([0, 0, 0, 0, 0])
  expect.soft(clocksSummary(rows())).toMatch(/^All within [01]\.\d ms$/)

  // The corrections remain, so the clocks still agree.
  for (const node of others) await ok(lab, 'node.order', { node, order: { time: { do: 'stop' } } })
  await lab.time.pass(2000)
  expect(offsets()).toEqual([5, 5, 5, 5, 5])
  expect(clocksSummary(rows())).toMatch(/^All within [01]\.\d ms$/)
})
