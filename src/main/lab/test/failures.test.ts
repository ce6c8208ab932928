/** The effect of a hung node, which accepts connections and never answers, on the others. */
import { afterEach, describe, expect, test } from 'vitest'
import { nodeLabel } from '../../../shared/ring/ids'
import type { Lab } from '../lab'
import { keysSettled, ok, send, settled, virtualLab, waitFor } from './testing'

let lab: Lab

afterEach(async () => lab.close())

describe('a hung node', () => {
  test('keeps its range: writes to it fail until it resumes, and other writes succeed', async () => {
    lab = virtualLab()
    const { nodes } = await ok(lab, 'lab.start', { count: 4, sampleKeys: 40 })
    await settled(lab, 4)
    await keysSettled(lab, 40)
    const hung = [...lab.model.nodes.values()].sort((a, b) => b.keys - a.keys)[0]!.id
    const held = lab.model.nodes.get(hung)!.keys
    const from = nodes.filter((id) => id !== hung)
    await ok(lab, 'node.hang', { node: hung })
    // On a busy computer, the others may take longer to notice than a request waits.
    await settled(lab, 3)
    // What only the hung node holds is unreachable until it resumes.
    expect(lab.model.health).toMatchObject({
      lostBy: { hung: held },
      sentence: `${held} key${held === 1 ? '' : 's'} out of reach: held only by hung nodes · 1 fault on`
    })
    const written: string[] = []
    for (let i = 0; i < 60; i++) {
      const key = `while-hung-${i}`
      const put = await send(lab, 'key.put', { from: from[i % 3]!, key, value: { encoding: 'utf8', data: key } })
      if (put.ok) written.push(key)
      else expect(put.error.message).toContain(`is at ${nodeLabel(hung)}, which does not answer`)
    }
    expect(written.length).toBeGreaterThan(0)
    expect(written.length).toBeLessThan(60)
    await ok(lab, 'node.resume', { node: hung })
    await settled(lab, 4)
    await waitFor(lab, () => expect(lab.model.state().health).toMatchObject({ level: 'ideal', lostKeys: 0 }))
    expect(lab.model.record.page(Infinity, 5000).events).toContainEqual(
      expect.objectContaining({ type: 'keys-found', node: hung, cause: 'hung', keys: held })
    )
    for (const key of written) expect((await ok(lab, 'key.get', { from: hung, key })).value?.data).toBe(key)
  })

  test('that is declared gone is replaced, and hands off its records when it resumes', async () => {
    lab = virtualLab()
    const { nodes } = await ok(lab, 'lab.start', { count: 4, sampleKeys: 40 })
    await settled(lab, 4)
    // Ids are random, so not every node has a key.
    const [row] = (await ok(lab, 'key.list', {})).rows
    const [gone, own] = [row?.owner as string, row?.key as string]
    const reader = nodes.find((id) => id !== gone) as string
    expect((await send(lab, 'node.declareGone', { node: gone, confirm: true })).ok).toBe(false)
    await ok(lab, 'node.hang', { node: gone })
    expect((await send(lab, 'node.declareGone', { node: gone })).ok).toBe(false)
    await ok(lab, 'node.declareGone', { node: gone, confirm: true })
    const read = async (): Promise<unknown> => (await ok(lab, 'key.get', { from: reader, key: own })).value
    await waitFor(lab, async () => expect(await read()).toBeNull())
    await ok(lab, 'node.resume', { node: gone })
    await waitFor(lab, async () => expect(await read()).not.toBeNull())
  })
})
