/** Opens the views of a run with the window's own store and actions, without a browser. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { InlineHost } from '../../src/main/host/inline-host'
import { createLab } from '../../src/main/lab/create-lab'
import { SavedRecordings } from '../../src/main/lab/history/saved-recordings'
import type { Lab } from '../../src/main/lab/lab'
import { inMemorySettings, withReplicas } from '../../src/main/lab/settings/settings-store'
import { ok, PROTO_DIR, send, settled } from '../../src/main/lab/test/testing'
import { VirtualLab } from '../../src/main/lab/virtual-lab'
import { openSavedRun, openSnapshotText } from '../../src/renderer/actions/file'
import type { LabView } from '../../src/renderer/state/model/lab-view'
import { connect } from '../../src/renderer/state/queries/session'
import { shownLab, windowStore } from '../../src/renderer/state/window/lab'
import type { LabConnection } from '../../src/shared/api/contract'
import type { Update } from '../../src/shared/model/schemas/stream'

const NEW_WINDOW = windowStore.get()

/** A value as it arrives in the window. */
export const asJson = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T

/** The view that the window displays. */
export const shown = (): LabView => shownLab(windowStore.get())

let disconnect = (): void => undefined

/** Opens a new window on a lab, as a reload does. The window misses the updates during `skip`, as a slow one does. */
export function openWindow(lab: Lab): { skip(work: () => Promise<unknown>): Promise<void> } {
  disconnect()
  windowStore.update(() => NEW_WINDOW)
  let deliver: (update: Update) => void
  let isSkipping = false
  disconnect = connect({
    kind: 'browser',
    call: async (command, request) => asJson(await send(lab, command, request)),
    subscribe: (onUpdate) => {
      deliver = (update) => void (isSkipping || onUpdate(asJson(update)))
      return lab.subscribe(deliver)
    },
    resync: () => undefined
  } as LabConnection)
  onTestFinished(() => disconnect())
  return {
    async skip(work) {
      isSkipping = true
      await work()
      const state = lab.model.state()
      isSkipping = false
      deliver({ kind: 'state', state })
    }
  }
}

/** A settled ring with three copies of 20 keys. */
export async function startedLab(count: number, seed = 1): Promise<VirtualLab> {
  const lab = new VirtualLab({ seed, settingsFile: withReplicas(inMemorySettings(), 3) })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count, sampleKeys: 20 })
  await settled(lab, count)
  return lab
}

/** Exports and saves the run so far. Resolves to the functions that open each in a new window of a later lab. */
export async function storedViews(lab: Lab): Promise<[name: string, open: () => Promise<void>][]> {
  const settingsFolder = mkdtempSync(join(tmpdir(), 'torus-views-'))
  const later = createLab({ connect: (options) => new InlineHost(options), protoDir: PROTO_DIR, settingsFolder })
  onTestFinished(async () => {
    await later.close()
    rmSync(settingsFolder, { recursive: true })
  })
  const { text } = await ok(lab, 'record.export', { format: 'snapshot' })
  const saving = new SavedRecordings(
    join(settingsFolder, 'record'),
    lab.model,
    lab.model.startedAt,
    async () => undefined
  )
  await saving.setSaving(true)
  await saving.setSaving(false)
  const openExport = (): Promise<void> => {
    openWindow(later)
    return openSnapshotText('exported', text)
  }
  const openSaved = async (): Promise<void> => {
    openWindow(later)
    await openSavedRun((await ok(later, 'record.kept', {})).runs[0]!.run, 'saved')
  }
  return [
    ['an exported file', openExport],
    ['a saved run', openSaved]
  ]
}
