/** Steps back through events with the `[` key. */
import { expect } from '@playwright/test'
import type { Responses } from '../../src/shared/api/contract'
import type { LabWindow } from './lab-window'
import type { Call } from './test'

/** Steps back until the window shows a node as running. The number of events varies between runs. */
export async function stepBackToRunning(win: LabWindow, calls: readonly Call[], id: string): Promise<void> {
  const moments = () =>
    calls.flatMap(({ command, reply }) =>
      command === 'record.moment' && reply.ok ? [reply.value as Responses['record.moment']] : []
    )
  const isRunning = () =>
    moments()
      .at(-1)
      ?.state.nodes.some((node) => node.id === id && node.state === 'running')
  do {
    const before = moments().length
    await win.page.keyboard.press('[')
    // Decide from the reply: the window draws it slightly later, and one more step would go too far.
    await expect.poll(() => moments().length, { intervals: [20] }).toBeGreaterThan(before)
  } while (isRunning() !== true)
  await expect(
    win.nodeList.getByRole('option', { name: new RegExp(`^${id.slice(0, 4)}\\b.*, running\\b`) })
  ).toHaveCount(1)
}
