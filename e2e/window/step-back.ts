/** Going back from event to event, as one does with the key `[`. */
import { expect } from '@playwright/test'
import type { Responses } from '../../src/shared/api/contract'
import type { LabWindow } from './lab-window'
import type { Call } from './test'

/** Goes back event by event until the window shows a node as running; how many events that takes differs from run to run. */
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
    // The answer says whether to go on: the window draws it a moment later, and one more step would lead too far.
    await expect.poll(() => moments().length, { intervals: [20] }).toBeGreaterThan(before)
  } while (isRunning() !== true)
  await expect(
    win.nodeList.getByRole('option', { name: new RegExp(`^${id.slice(0, 4)}\\b.*, running\\b`) })
  ).toHaveCount(1)
}
