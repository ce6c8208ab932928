/** Asks before closing the app discards a scenario or a ring that the user has changed, and offers to save the ring. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type BrowserWindow, dialog } from 'electron'
import { QUIT_EVENT } from '../../shared/api/quitting'
import { messageOf } from '../../shared/util/errors'
import { fileName } from '../../shared/util/file-name'
import { plural } from '../../shared/util/words'
import type { LabApi } from '../api/lab-api'
import { userSnapshot } from '../api/user-snapshot'
import { writeNamed } from '../util/write-whole'
import { chooseSavePath } from './file-dialogs'
import { bringToFront } from './show-window'

const BUTTONS = ['Save snapshot…', 'Cancel', 'Quit without saving']
const [SAVE, CANCEL] = [0, 1]
const STAY = 0
/** An overloaded ring or page must not keep the window from closing. */
const SYNC_BOUND_MS = 2000

/** A lab that knows whether its ring is saved (`lab/ring/unsaved-work.ts`). */
export interface GuardedLab extends LabApi {
  readonly unsavedWork: {
    atRisk(): { nodes: number; keys: number } | null
    sync(): Promise<void>
    beginSave(): Promise<() => void>
  }
}

/** Only the page knows whether its scenario is saved. */
async function mayDiscardScenario(window: BrowserWindow): Promise<boolean> {
  const script = `dispatchEvent(new Event(${JSON.stringify(QUIT_EVENT)}, { cancelable: true }))`
  if (window.isDestroyed() || window.webContents.isCrashed()) return true
  const request = window.webContents.executeJavaScript(script).catch(() => true)
  if ((await Promise.race([request, sleep(SYNC_BOUND_MS)])) !== false || window.isDestroyed()) return true
  bringToFront(window)
  const { response } = await dialog.showMessageBox(window, {
    type: 'question',
    title: 'Torus Lab',
    message: 'Discard your scenario and quit?',
    detail:
      'The scenario that you typed or recorded is not saved. To keep it, cancel and save it in the Scenarios tab.',
    buttons: ['Cancel', 'Discard scenario'],
    defaultId: STAY,
    cancelId: STAY,
    noLink: true
  })
  return response !== STAY
}

export class CloseGuard {
  readonly #lab: GuardedLab
  /** Set while the window has fetched a snapshot and is about to download it. */
  #markSaved: (() => void) | undefined

  /** The lab for the window, whose snapshots count as saved once they are written. */
  readonly windowLab: LabApi

  constructor(lab: GuardedLab) {
    this.#lab = lab
    this.windowLab = {
      subscribe: (listener) => lab.subscribe(listener),
      handle: async (command, request, caller) => {
        const markSaved = command === 'snapshot.export' ? await lab.unsavedWork.beginSave() : undefined
        const reply = await lab.handle(command, request, caller)
        if (markSaved !== undefined && reply.ok) this.#markSaved = markSaved
        return reply
      }
    }
  }

  /** For `handleDownloads`: the first download after an export is that snapshot. */
  readonly onDownload = (): (() => void) | undefined => {
    const markSaved = this.#markSaved
    this.#markSaved = undefined
    return markSaved
  }

  hasUnsavedWork(): boolean {
    return this.#lab.unsavedWork.atRisk() !== null
  }

  /** Whether the app may quit. Asks the user if work would be lost. */
  async mayQuit(window: BrowserWindow): Promise<boolean> {
    if (!(await mayDiscardScenario(window))) return false
    await Promise.race([this.#lab.unsavedWork.sync(), sleep(SYNC_BOUND_MS)])
    const ring = this.#lab.unsavedWork.atRisk()
    if (ring === null || window.isDestroyed()) return true
    // On macOS the question is a sheet of the window, and would be minimized or hidden with it.
    bringToFront(window)
    const { response } = await dialog.showMessageBox(window, {
      type: 'question',
      title: 'Torus Lab',
      message: 'Save a snapshot of your ring before quitting?',
      detail: `Its ${plural(ring.nodes, 'node')} and ${plural(ring.keys, 'key')} are in memory only, and end with the app.`,
      buttons: BUTTONS,
      defaultId: SAVE,
      cancelId: CANCEL,
      noLink: true
    })
    if (response !== SAVE) return response !== CANCEL
    try {
      return await this.#save(window)
    } catch (cause) {
      const detail = messageOf(cause)
      await dialog.showMessageBox(window, { type: 'error', message: 'The snapshot was not saved.', detail })
      return false
    }
  }

  /** Resolves to false if the user cancels, or stays after a warning. */
  async #save(window: BrowserWindow): Promise<boolean> {
    const path = await chooseSavePath(window, fileName(new Date(), 'torus.json'))
    if (path === null) return false
    const snapshot = await userSnapshot(this.#lab)
    writeNamed(path, `${JSON.stringify(snapshot, null, 2)}\n`, { isPrivate: true })
    if (snapshot.warning === undefined) return true
    const { response } = await dialog.showMessageBox(window, {
      type: 'warning',
      title: 'Torus Lab',
      message: 'The snapshot was written, but may not bring your whole ring back.',
      detail: `The ${snapshot.warning}.`,
      buttons: ['Stay', 'Quit anyway'],
      defaultId: STAY,
      cancelId: STAY,
      noLink: true
    })
    return response !== STAY
  }
}
