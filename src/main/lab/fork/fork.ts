/** Runs a fork: the same ring twice from the same seed, once unchanged and once with the user's changes. */
import type { ForkAct, ForkResult } from '../../../shared/api/fork'
import type { Id } from '../../../shared/ring/ids'
import { isForkable } from '../../../shared/api/fork'
import type { Fault } from '../../../shared/model/fault'
import type { LabSettings, LabState } from '../../../shared/model/types'
import { type ForkSetup, runFrom } from './fork-run'
import type { SlowSwitch } from './real-run'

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
  switches: SlowSwitch[]
  settings: Partial<LabSettings>
  acts: ForkAct[]
  /** These name nodes by their full ids. */
  faults: Fault[]
  seed: number
  forMs: number
}

/** Both runs of a plan. The same plan gives the same runs. */
export async function runFork(plan: ForkPlan): Promise<Omit<ForkResult, 'real'>> {
  const { state, keys, again, switches, settings, acts, faults, seed, forMs } = plan
  const records = keys.map(recordOf)
  const before = state.faults.filter(({ state: phase, what }) => phase === 'on' && isForkable(what))
  const base = { state, records, switches, seed, forMs }
  const same = await runFrom({ ...base, settings: state.settings, acts: again, faults: before })
  const changed = await runFrom({
    ...base,
    settings: { ...state.settings, ...settings },
    acts: [...again, ...acts].sort((a, b) => a.afterMs - b.afterMs),
    faults: [...before, ...faults.map((what) => ({ what }))]
  })
  return { same, changed, again }
}

type ForkRecord = ForkSetup['records'][number]

/** The value is zeros of the original length, because nothing reads its content. */
function recordOf({ key, id, size, version, expiresAtMs, deleted, holders }: ForkKey): ForkRecord {
  const [wallMs = '0', counter = '0', writer = ''] = version.split('.')
  const stamp = { wallMs: Number(wallMs), counter: Number(counter), writer }
  const record = {
    key,
    keyId: id,
    value: new Uint8Array(size),
    version: stamp,
    expiresAtMs,
    deleted,
    operation: '',
    existed: false,
    forkedAtMs: 0
  }
  return { record, holders }
}
