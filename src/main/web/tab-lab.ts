/** The lab of a browser tab. The build of the editor's page takes tab-lab.python.ts instead. */
import type { Reply } from '../../shared/api/contract'
import type { StartMessage } from '../../shared/api/worker-messages'
import { MAX_FORK_TOOK_MS, MAX_TAB_NODES } from '../../shared/ring/limits'
import { dispatch } from '../api/dispatch'
import { threadedReader } from '../lab/import/reader'
import type { Lab } from '../lab/lab'
import { memoryLab } from '../lab/memory-lab'
import { browserSettings } from './browser-settings'

export interface TabLab {
  readonly lab: Lab
  /** Answers a command of the page. */
  readonly call: (command: string, request: unknown) => Promise<Reply>
  readonly firstRing: { count: number; sampleKeys: number }
}

export function tabLab({ script, settings }: StartMessage, saveSettings: (text: string) => void): TabLab {
  const entry = URL.createObjectURL(script)
  const settingsFile = browserSettings(settings, saveSettings)
  const lab = memoryLab({
    settingsFile,
    reader: threadedReader(entry),
    forker: threadedReader(entry, { mostMs: MAX_FORK_TOOK_MS }),
    maxNodes: MAX_TAB_NODES
  })
  const { nodes: count, sampleKeys } = settingsFile.view().kept
  return { lab, call: (command, request) => dispatch(lab, command, request), firstRing: { count, sampleKeys } }
}
