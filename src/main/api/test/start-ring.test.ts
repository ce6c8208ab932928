/** The summary of a lab's initial ring. */
import { expect, onTestFinished, test } from 'vitest'
import { ok } from '../../lab/test/testing'
import { VirtualLab } from '../../lab/virtual-lab'
import { startRing } from '../start-ring'

test('a ring whose sample keys are incomplete is reported as running', async () => {
  const lab = new VirtualLab()
  onTestFinished(() => lab.close())
  const summary = startRing(lab, { nodes: 4, sampleKeys: 1000 })
  const task = await new Promise<string>((resolve) =>
    lab.model.subscribe(() => lab.model.tasks.forEach(({ task, done }) => done > 0 && resolve(task)))
  )
  await ok(lab, 'task.cancel', { task })
  expect(await summary).toMatch(/^4 nodes are running, but the sample keys are incomplete: .*cancelled \(\d+ done\)$/)
})
