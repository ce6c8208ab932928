import { expect } from '@playwright/test'
import type { LabWindow } from '../window/lab-window'

/** Replaces the ring of eight nodes with the Chord paper's. */
export async function startPaperRing(win: LabWindow): Promise<void> {
  await win.chooseFromMenu('More', 'New ring…')
  await expect(win.dialog('New ring')).toContainText('The current ring is deleted, with its 8 live nodes')
  await win.button('Start the Chord paper’s ring').click()
  await expect(win.health).toContainText('10 nodes · ring ideal · 5 keys')
}
