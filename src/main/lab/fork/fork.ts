/** Runs a fork: the same ring twice from the same seed, once unchanged and once with the user's changes. */
import type { ForkAct, ForkResult } from '../../../shared/api/fork'
import { type Id, ownerOf } from '../../../shared/ring/ids'
import { isForkable } from '../../../shared/api/fork'
import type { Fault } from '../../../shared/model/fault'
import type { LabSettings, LabState } from '../../../shared/model/types'
import { DEAD_STATES } from '../../host/protocol/operations'
import { type ForkSetup, runFrom } from './fork-run'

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
  settings: Partial<LabSettings>
  acts: ForkAct[]
  /** These name nodes by their full ids. */
  faults: Fault[]
  seed: number
  forMs: number
}

/** Both runs of a plan. The same plan gives the same runs. */
export async function runFork(plan: ForkPlan): Promise<ForkResult> {
  const { state, keys, again, settings, acts, faults, seed, forMs } = plan
  const records = keys.map(recordOf)
  const before = state.faults.filter(({ state: phase, what }) => phase === 'on' && isForkable(what))
  const base = { state, seed, forMs }
  const same = await runFrom({ ...base, records, settings: state.settings, acts: again, faults: before })
  const dropsReplicas = settings.replicas === 1 && (state.settings.replicas ?? 1) > 1
  const changed = await runFrom({
    ...base,
    records: dropsReplicas ? atOwners(records, state) : records,
    settings: { ...state.settings, ...settings },
    acts: [...again, ...acts].sort((a, b) => a.afterMs - b.afterMs),
    faults: [...before, ...faults.map((what) => ({ what }))]
  })
  return { same, changed, again }
}

type ForkRecord = ForkSetup['records'][number]

/** If the fork turns replication off, only the owner gets a key: the old replicas would hide what a crash loses. */
function atOwners(records: readonly ForkRecord[], { nodes }: LabState): ForkRecord[] {
  const up = new Set(nodes.filter(({ state }) => !DEAD_STATES.includes(state)).map(({ id }) => id))
  const ring = [...up].sort()
  return records.map(({ record, holders }) => {
    const owner = ownerOf(ring, record.keyId)
    return { record, holders: owner !== undefined && holders.some((id) => up.has(id)) ? [owner] : holders }
  })
}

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
