/** Records on disk: that of this run while the settings say so, and those of earlier ones, which open read-only. */
import { join } from 'node:path'
import { MAX_SAVED_RECORDING_BYTES } from '../../../shared/limits'
import type { KeySpan } from '../../../shared/recording/key-span'
import type { SavedRuns } from '../../../shared/recording/types'
import { quoted } from '../../../shared/util/text'
import { failureOf, LabFailure } from '../../host/failure'
import { isRun, RunWriter, savedRuns, runName } from '../../recorder/run-writer'
import { keysLineOf } from '../../recorder/key-lines'
import type { ReadRecording } from '../../recorder/recording-lines'
import type { LabModel } from '../state/model'
import type { TextReader } from '../import/reader'
import type { SpanQuery } from '../../host/protocol'

/** Small enough that making room takes little of a run at once. */
const FILE_BYTES = 8 * 1024 * 1024

/** How often the changes of the keys are written, ms: so much of them is lost when the program is killed. */
const KEYS_EVERY_MS = 1000
/** Without changes it is written this often that there were none, ms: after the end of a host nobody could tell. */
const UNCHANGED_EVERY_MS = 10_000

/** Asks the nodes' host for a stretch of the keys; undefined where there is none. */
type AskKeys = (query: SpanQuery) => Promise<KeySpan | undefined>

export class SavedRecordings {
  /** Null: this lab has no place of its own. */
  readonly #folder: string | null
  readonly #model: LabModel
  readonly #run: string
  readonly #askKeys: AskKeys
  #keeper: RunWriter | null = null
  #changing: Promise<void> = Promise.resolve()
  /** Up to when the keys are written, ms. */
  #keysToMs = 0
  #keysTimer: NodeJS.Timeout | undefined
  #keysWritten: Promise<void> = Promise.resolve()
  #deafen: () => void = () => undefined

  constructor(folder: string | null, model: LabModel, startedAt: number, askKeys: AskKeys) {
    this.#folder = folder
    this.#model = model
    this.#run = runName(startedAt, process.pid)
    this.#askKeys = askKeys
  }

  /** Begins or ends keeping this run. Resolves when that holds. */
  setSaving(keeps: boolean): Promise<void> {
    const folder = this.#folder
    const model = this.#model
    if (folder !== null && keeps !== (this.#keeper !== null)) {
      const bounds = { mostBytes: MAX_SAVED_RECORDING_BYTES, fileBytes: FILE_BYTES }
      const told = (reason: string): void =>
        model.emit({ type: 'error', text: `record not kept on disk: ${reason}`, nodes: [] })
      const keysWritten = this.saveKeys()
      this.#deafen()
      this.#keeper = keeps ? new RunWriter(folder, this.#run, bounds, told) : null
      // What the record had before is kept too, and so are its keys.
      this.#keysToMs = model.record.info.fromMs
      if (keeps) this.#deafen = model.subscribe(() => this.#saveKeysSoon())
      this.#changing = Promise.all([this.#changing, keysWritten, model.record.keepIn(this.#keeper)]).then(
        () => undefined
      )
    }
    return this.#changing
  }

  #saveKeysSoon(): void {
    // One after the other: a busy host would be asked for the same changes again and again.
    const keep = (): void => void this.#keysWritten.then(() => this.saveKeys())
    this.#keysTimer ??= setTimeout(keep, KEYS_EVERY_MS).unref()
  }

  /** Writes what became of the keys since the last time. */
  saveKeys(): Promise<void> {
    clearTimeout(this.#keysTimer)
    this.#keysTimer = undefined
    const keeper = this.#keeper
    if (keeper === null) return this.#keysWritten
    const held = keeper.wantsHeld
    const asked = this.#askKeys({ fromMs: this.#keysToMs, held }).catch((cause: unknown) => this.#refuseKeys(cause))
    this.#keysWritten = this.#keysWritten.then(async () => {
      const stretch = await asked
      if (stretch === undefined) return
      const isQuiet = stretch.held === null && stretch.changes.length === 0
      if (isQuiet && stretch.toMs - this.#keysToMs < UNCHANGED_EVERY_MS) return
      this.#keysToMs = stretch.toMs
      await keeper.addKeys(await keysLineOf(stretch), stretch.held !== null)
    })
    return this.#keysWritten
  }

  /** A host that ends is followed by another. What it refuses it would refuse again. */
  #refuseKeys(cause: unknown): undefined {
    const { code, message } = failureOf(cause)
    if (code !== 'invalid') return
    this.#deafen()
    this.#model.emit({ type: 'error', text: `keys not kept on disk: ${message}`, nodes: [] })
  }

  /** What there is of earlier runs. */
  async view(): Promise<SavedRuns> {
    const folder = this.#folder
    const runs = folder === null ? [] : await savedRuns(folder).catch(refuse)
    return { folder, mostBytes: MAX_SAVED_RECORDING_BYTES, runs: runs.filter(({ run }) => run !== this.#run) }
  }

  /** Reads an earlier run. Rejects with LabFailure. */
  async read(run: string, reader: TextReader): Promise<ReadRecording> {
    const isKnown = isRun(run) && (await this.view()).runs.some((one) => one.run === run)
    if (this.#folder === null || !isKnown) throw new LabFailure('not-found', `no such run on disk: ${quoted(run)}`)
    return reader.read('run', { folder: join(this.#folder, run) })
  }
}

function refuse(cause: unknown): never {
  throw new LabFailure('unavailable', `records on disk not readable: ${(cause as Error).message}`, { cause })
}
