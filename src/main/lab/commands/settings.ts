/** Commands on what the lab keeps between runs. */
import { DEFAULT_SAVED_SETTINGS, type SavedSettings, type SettingsView } from '../../../shared/api/settings'
import type { LabSettings } from '../../../shared/model'
import type { Commands } from './types'
import type { LabContext } from '../lab-context'

export function settingsCommands(lab: LabContext): Commands<'settings'> {
  const pace = new Pace(lab)
  const follow = async (next: SavedSettings): Promise<SettingsView> => {
    const before = lab.settingsFile.view().kept.replicas
    lab.settingsFile.keep(next)
    // Some rings have a number of their own, which no other setting changes.
    if (next.replicas !== before) pace.copies = next.replicas
    await Promise.all([pace.follow(), lab.recordings.saved.setSaving(next.keepRecord)])
    return lab.settingsFile.view()
  }
  return {
    'settings.get': () => lab.settingsFile.view(),
    'settings.set': (change) => {
      const said = Object.entries(change).filter(([, value]) => value !== undefined)
      return follow({ ...lab.settingsFile.view().kept, ...Object.fromEntries(said) })
    },
    'settings.reset': () => follow(DEFAULT_SAVED_SETTINGS)
  }
}

/** A number of copies that the ring cannot have yet is tried again after this, ms. */
const AGAIN_MS = 300
/** Each time it waits so many times longer, and never longer than this: nodes in several processes cannot have it at all. */
const AGAIN_FACTOR = 1.5
const AGAIN_MOST_MS = 30_000

/** Lets the living ring follow what is kept, one change after the other: the last one kept is the one that holds. */
class Pace {
  readonly #lab: LabContext
  #turn: Promise<void> = Promise.resolve()
  /** The copies of each record that somebody chose, until the ring has heard of it. */
  copies: number | null = null

  constructor(lab: LabContext) {
    this.#lab = lab
  }

  follow(): Promise<void> {
    const mine = this.#turn.then(() => this.#apply())
    this.#turn = mine.catch(() => undefined)
    return mine
  }

  async #apply(): Promise<void> {
    const { model, settingsFile: kept } = this.#lab
    const { stabilizeIntervalMs, rpcTimeoutMs } = kept.view().kept
    const before = model.settings.replicas ?? 1
    const replicas = this.copies ?? before
    this.copies = null
    const changes: string[] = []
    if (stabilizeIntervalMs !== model.settings.stabilizeIntervalMs)
      changes.push(`maintenance every ${stabilizeIntervalMs} ms`)
    if (rpcTimeoutMs !== model.settings.rpcTimeoutMs) changes.push(`answers awaited for ${rpcTimeoutMs} ms`)
    if (replicas !== before) changes.push(`${replicas === 1 ? 'one copy' : `${replicas} copies`} of each record`)
    if (changes.length === 0) return
    const settings = { ...model.settings, stabilizeIntervalMs, rpcTimeoutMs, replicas }
    await this.#lab.act('settings.set', changes.join(', '), [], () => this.#tell(settings))
  }

  /** While a plain node is on the ring it keeps as many copies as before. */
  async #tell(settings: LabSettings, againMs = AGAIN_MS): Promise<void> {
    const lab = this.#lab
    const before = lab.model.settings
    const answer = await lab.host.callIfUp('settings', { settings })
    if (answer?.isKept !== false) return lab.model.setSettings(settings)
    const meanwhile = { ...settings, replicas: before.replicas ?? 1 }
    await lab.host.callIfUp('settings', { settings: meanwhile })
    lab.model.setSettings(meanwhile)
    lab.later(againMs, () => this.#tryAgain(settings.replicas ?? 1, Math.min(againMs * AGAIN_FACTOR, AGAIN_MOST_MS)))
  }

  /** Unless something else was chosen meanwhile. */
  #tryAgain(replicas: number, againMs: number): void {
    const lab = this.#lab
    this.#turn = this.#turn
      .then(() =>
        lab.settingsFile.view().kept.replicas === replicas
          ? this.#tell({ ...lab.model.settings, replicas }, againMs)
          : undefined
      )
      .catch(() => undefined)
  }
}
