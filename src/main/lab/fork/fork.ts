/** Runs a fork: the same ring twice from the same seed, once unchanged and once with the user's changes. */
import type { ForkAct, ForkResult } from '../../../shared/api/fork'
import type { Id } from '../../../shared/ring/ids'
import { type Fault, targetOf } from '../../../shared/model/fault'
import type { LabSettings, LabState } from '../../../shared/model/types'
import type { ForkFault } from './faults'
import { type ForkSetup, runFrom } from './fork-run'
import type { ForkSwitch } from './real-run'
import { parseVersion } from '../../chord/records/records'

/** A key as the fork's thread receives it, without its value. */
export interface ForkKey {
  key: string
  id: Id
  size: number
  /** `wallMs.counter.writer`. */
  version: string
  /** Milliseconds since the epoch; 0 for never. */
  expiresAtMs: number
  deleted: boolean
  holders: Id[]
}

export interface ForkPlan {
  state: LabState
  keys: ForkKey[]
  again: ForkAct[]
  recordedFaults: ForkFault[]
  switches: ForkSwitch[]
  settings: Partial<LabSettings>
  acts: ForkAct[]
  /** These name nodes by their full ids. */
  faults: Fault[]
  seed: number
  forMs: number
}

/** Both runs of a plan. The same plan gives the same runs. */
export async function runFork(plan: ForkPlan): Promise<Omit<ForkResult, 'real'>> {
  const { state, keys, again, recordedFaults, switches, settings, acts, faults, seed, forMs } = plan
  const records = keys.map(recordOf)
  // A recorded fault would replace one of the user's that has the same target, and then end it.
  const targets = new Set(faults.map(targetOf))
  const others = recordedFaults.filter(({ what }) => !targets.has(targetOf(what)))
  const base = { state, records, switches, seed, forMs }
  const same = await runFrom({ ...base, settings: state.settings, acts: again, faults: recordedFaults })
  const changed = await runFrom({
    ...base,
    settings: { ...state.settings, ...settings },
    acts: [...again, ...acts].sort((a, b) => a.afterMs - b.afterMs),
    faults: [...others, ...faults.map((what) => ({ what, flap: null, fromMs: null, toMs: null }))]
  })
  return { same, changed, again }
}

type ForkRecord = ForkSetup['records'][number]

/** The value is zeros of the original length, because nothing reads its content. */
function recordOf({ key, id, size, version, expiresAtMs, deleted, holders }: ForkKey): ForkRecord {
  const record = {
    key,
    keyId: id,
    value: new Uint8Array(size),
    version: parseVersion(version),
    expiresAtMs,
    deleted,
    operation: '',
    existed: false,
    forkedAtMs: 0
  }
  return { record, holders }
}
