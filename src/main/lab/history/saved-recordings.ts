/** Recordings on disk: saves this run's while the setting is on, and opens those of earlier runs read-only. */
import { MAX_SAVED_RECORDING_BYTES } from '../../../shared/ring/limits'
import type { KeySpan } from '../../../shared/recording/key-span'
import type { SavedRuns } from '../../../shared/recording/types'
import { quoted } from '../../../shared/util/text'
import { failureOf, LabFailure } from '../../host/protocol/failure'
import type { RunWriter } from '../../recorder/run-writer'
import { keysLineOf } from '../../recorder/key-lines'
import type { ReadRecording } from '../../recorder/recording-lines'
import type { LabModel } from '../state/model'
import type { TextReader } from '../import/reader'
import type { SpanQuery } from '../../host/protocol/operations'
import { type RunFolder, runFolder } from './run-folder'

/** How often key changes are written. This much is lost if the process is killed. */
const KEYS_EVERY_MS = 1000
/** How often an empty span is written when nothing changes. After a host exits, it could not be queried any more. */
const UNCHANGED_EVERY_MS = 10_000

/** Queries the host for a span of key history. Resolves to undefined if no host is running. */
export type QueryKeys = (query: SpanQuery) => Promise<KeySpan | undefined>

export class SavedRecordings {
  /** Null if the lab has no folder for recordings. */
  readonly #folder: RunFolder | null
  readonly #model: LabModel
  readonly #queryKeys: QueryKeys
  #writer: RunWriter | null = null
  #changing: Promise<void> = Promise.resolve()
  /** Lab time up to which the keys are written. */
  #keysToMs = 0
  #keysTimer: NodeJS.Timeout | undefined
  #keysWritten: Promise<void> = Promise.resolve()
  #unsubscribe: () => void = () => undefined

  constructor(folder: string | null, model: LabModel, startedAt: number, queryKeys: QueryKeys) {
    this.#folder = folder === null ? null : runFolder(folder, startedAt)
    this.#model = model
    this.#queryKeys = queryKeys
  }

  /** Starts or stops saving this run. Resolves once the change has taken effect. */
  setSaving(isOn: boolean): Promise<void> {
    const folder = this.#folder
    const model = this.#model
    if (folder !== null && isOn !== (this.#writer !== null)) {
      const onError = (reason: string): void =>
        model.emit({ type: 'error', text: `recording not saved to disk: ${reason}`, nodes: [] })
      const keysWritten = this.#saveKeys()
      this.#unsubscribe()
      this.#writer = isOn ? folder.write(onError) : null
      // Also save what was recorded before now, including its keys.
      this.#keysToMs = model.record.info.fromMs
      if (isOn) this.#unsubscribe = model.subscribe(() => this.#saveKeysSoon())
      this.#changing = Promise.all([this.#changing, keysWritten, model.record.keepIn(this.#writer)]).then(
        () => undefined
      )
    }
    return this.#changing
  }

  #saveKeysSoon(): void {
    // Wait for the previous write, or a busy host would be queried for the same changes repeatedly.
    const save = (): void => void this.#keysWritten.then(() => this.#saveKeys())
    this.#keysTimer ??= setTimeout(save, KEYS_EVERY_MS).unref()
  }

  /** Writes the key changes since the last call. */
  #saveKeys(): Promise<void> {
    clearTimeout(this.#keysTimer)
    this.#keysTimer = undefined
    const writer = this.#writer
    if (writer === null) return this.#keysWritten
    const held = writer.wantsHeld
    const query = this.#queryKeys({ fromMs: this.#keysToMs, held }).catch((cause: unknown) => this.#refuseKeys(cause))
    this.#keysWritten = this.#keysWritten.then(async () => {
      const span = await query
      if (span === undefined) return
      const isQuiet = span.held === null && span.changes.length === 0
      if (isQuiet && span.toMs - this.#keysToMs < UNCHANGED_EVERY_MS) return
      this.#keysToMs = span.toMs
      await writer.addKeys(await keysLineOf(span), span.held !== null)
    })
    return this.#keysWritten
  }

  /** A host that exits gets replaced, so carry on. A query that it refuses would be refused again, so stop. */
  #refuseKeys(cause: unknown): undefined {
    const { code, message } = failureOf(cause)
    if (code !== 'invalid') return
    this.#unsubscribe()
    this.#model.emit({ type: 'error', text: `keys not saved to disk: ${message}`, nodes: [] })
  }

  /** Lists the earlier runs. */
  async view(): Promise<SavedRuns> {
    const folder = this.#folder
    const runs = folder === null ? [] : await folder.earlierRuns().catch(refuse)
    return { folder: folder?.path ?? null, mostBytes: MAX_SAVED_RECORDING_BYTES, runs }
  }

  /** Reads an earlier run. Rejects with LabFailure. */
  async read(run: string, reader: TextReader): Promise<ReadRecording> {
    const isKnown = (await this.view()).runs.some((one) => one.run === run)
    if (this.#folder === null || !isKnown) throw new LabFailure('not-found', `no such run on disk: ${quoted(run)}`)
    return reader.read('run', { folder: this.#folder.pathOf(run) })
  }
}

function refuse(cause: unknown): never {
  throw new LabFailure('unavailable', `saved recordings cannot be read: ${(cause as Error).message}`, { cause })
}
