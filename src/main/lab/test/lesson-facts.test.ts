/**
 * What the lessons say about rings and runs other than their own. Each test runs the experiment, and derives the answer
 * that the lesson must accept from the result.
 */
import { describe, expect, onTestFinished, test } from 'vitest'
import type { LabSettings } from '../../../shared/model/types'
import { shippedLessons } from '../lessons/shipped'
import type { VirtualLab } from '../virtual-lab'
import { ok, settled, virtualLab, waitFor } from './testing'

function newLab(settings: Partial<LabSettings> = {}): VirtualLab {
  const lab = virtualLab(settings)
  onTestFinished(() => lab.close())
  return lab
}

/** The option that a lesson accepts for the multiple-choice question that matches `pattern`. */
function accepted(id: string, pattern: RegExp): string | undefined {
  const lesson = shippedLessons().find((one) => one.id === id)
  const steps = lesson?.frames.flatMap((frame) => (frame.ask?.kind === 'choice' ? [frame.ask] : [])) ?? []
  const question = [...steps, ...(lesson?.check ?? [])].find((one) => pattern.test(one.ask))
  return question?.options[question.answer]
}

describe('invariants', () => {
  test.each([
    { hung: 1, isViolated: false },
    { hung: 8, isViolated: true }
  ])('“Healing” says nothing about I1: $hung adjacent nodes of 16 hang', async ({ hung, isViolated }) => {
    const lab = newLab()
    await ok(lab, 'lab.start', { count: 16 })
    const ids = (await settled(lab, 16)).nodes.map(({ id }) => id)
    await ok(lab, 'node.bulk', { act: 'hang', nodes: ids.slice(0, hung), confirm: true })
    await waitFor(lab, () => {
      const { sentence, broken } = lab.model.state().health
      expect(sentence).toMatch(/^Healing \d/)
      expect(broken).toContain('L0')
      expect(broken.includes('I1')).toBe(isViolated)
    })
    expect(accepted('invariants', /“Healing/)).toBe('Only that the ring is not ideal')
  })
})
