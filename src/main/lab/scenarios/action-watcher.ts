/** Watches a lab for *Record my actions*: passes its initial ring, its commands and their keys to a `ScenarioRecorder`. */
import type { Accepted, CommandName, Responses } from '../../../shared/api/contract'
import { isLiveRecord, type SnapshotRecord } from '../../../shared/formats/snapshot'
import type { FaultView } from '../../../shared/model/fault'
import { isIdealLevel } from '../../../shared/model/settled'
import type { NodeView } from '../../../shared/model/types'
import type { Consistency } from '../../../shared/ring/consistency'
import { nodeNamed } from '../../../shared/model/node-names'
import { failureOf } from '../../host/protocol/failure'
import type { Timers } from '../../util/timers'
import type { FaultController } from '../fault-controller'
import type { HostClient } from '../host-client'
import { ScenarioRecorder } from './scenario-recorder'
import { conditionSteps, downSteps, type Entry, renamedStep } from './scenario-steps'
import type { SettingsFile } from '../settings/settings-store'
import type { LabModel } from '../state/model'

/** The parts of a lab that the watcher reads. */
interface WatchedLab {
  readonly model: LabModel
  readonly host: HostClient
  readonly faults: FaultController
  readonly settingsFile: SettingsFile
  readonly timers: Timers
}

type Records = ReadonlyMap<string, SnapshotRecord>

/** Commands that write keys which their requests do not list. */
const BULK: readonly CommandName[] = ['key.generate', 'key.import', 'lab.start']
const LOAD_KEY = /^load:\d+:/

export class ActionWatcher {
  readonly #lab: WatchedLab
  readonly #recorder: ScenarioRecorder
  readonly #consistency: Consistency
  readonly #unsubscribe: () => void
  /** Keeps the steps in order while keys are being fetched. */
  #queue: Promise<void> = Promise.resolve()
  /** The last recorded value of each key that the scenario writes or names as omitted. */
  readonly #values = new Map<string, string>()
  /** The records before the tasks whose keys are not recorded yet. */
  #beforeTasks: Records | null = null
  #bulkCommands = 0
  #hasLoad: boolean
  #isReplaced = false
  /** Whether the ring would become ideal after the last step. */
  #endsIdeal = true

  constructor(lab: WatchedLab) {
    const { model } = (this.#lab = lab)
    const state = model.state()
    const consistency = (this.#consistency = lab.settingsFile.view().kept.writes)
    const ids = state.nodes.map(({ id }) => id)
    const more = { seed: lab.faults.seed, places: machineSizeOf(state.nodes) }
    const recorder = new ScenarioRecorder(model.nodeTime.now(), { ...state.settings, consistency }, ids, more)
    this.#recorder = recorder
    this.#hasLoad = state.workload?.state === 'running'
    const [fetched, hasTasks] = [this.#records(), this.#hasTasks]
    this.#enqueue(async () => {
      const records = await fetched
      // The keys come after the crashes, which would lose them, and before the faults, which would refuse them.
      recorder.add(downSteps(state), null)
      this.#put([...records.values()], null)
      recorder.add(conditionSteps(state), null)
      if (hasTasks) this.#beforeTasks = records
    })
    let isFirst = true
    this.#unsubscribe = model.subscribe(({ kind }) => {
      if (kind === 'batch') this.#recordEndedTasks()
      else if (!isFirst) this.#isReplaced = true
      isFirst = false
    })
  }

  /** Resolves once everything so far is recorded. */
  settled(): Promise<void> {
    return this.#queue
  }

  /** Runs a command, and records it if it succeeds. */
  async during<C extends CommandName, R>(command: C, request: Accepted<C>, run: () => Promise<R>): Promise<R> {
    const { faults, held, clock, nodes } = this.#lab.model
    const isBulk = BULK.includes(command) && !this.#isReplaced
    try {
      if (isBulk) {
        this.#bulkCommands++
        await this.#queue
        this.#beforeTasks ??= await this.#records()
      }
      const reply = await run()
      if (this.#isReplaced) return reply
      this.#add(this.#recorder.stepsOf(command, request, { faults, held, clock, nodes }, reply as Responses[C]))
      if (command === 'key.put' || command === 'key.delete')
        this.#write(request as Accepted<'key.put' | 'key.delete'>, reply as Responses['key.put'])
      if (command === 'load.start') this.#hasLoad = true
      if (command === 'load.stop') this.#enqueue((nowMs) => this.#recorder.endLoad(nowMs))
      return reply
    } finally {
      if (isBulk) this.#bulkCommands--
      this.#recordEndedTasks()
    }
  }

  /** Records a delayed or conditional fault that has started. */
  began(fault: FaultView): void {
    if (!this.#isReplaced) this.#enqueue((nowMs) => this.#recorder.began(fault, nowMs))
  }

  /** Stops watching, and returns the scenario. */
  async finish(): Promise<{ text: string; warning?: string }> {
    this.#unsubscribe()
    const recorder = this.#recorder
    const nowMs = this.#lab.model.nodeTime.now()
    if (this.#isReplaced) recorder.omit('everything since the ring was replaced')
    else {
      this.#recordTasks()
      this.#enqueue(() => this.#nameTheRest())
    }
    await this.#queue
    recorder.endLoad(nowMs)
    const warning = recorder.warning()
    const text = recorder.text(this.#isReplaced || recorder.isFull ? undefined : nowMs, this.#endsIdeal)
    return { text, ...(warning === undefined ? {} : { warning }) }
  }

  #add(entries: readonly Entry[]): void {
    if (entries.length === 0) return
    // Requests may name a node by its port, which differs in the next run.
    const idOf = (name: string): string => {
      const found = nodeNamed(this.#lab.model.nodes.values(), name)
      return found.ok ? found.node.id : name
    }
    const named = entries.map((entry) => ('omitted' in entry ? entry : renamedStep(entry, idOf)))
    this.#enqueue((nowMs) => this.#recorder.add(named, nowMs))
  }

  #write(request: Accepted<'key.put' | 'key.delete'>, { origin }: Responses['key.put']): void {
    const { key, consistency = this.#consistency } = request
    // Under faults, the same request may fail at another node.
    const from = request.from !== undefined || this.#lab.model.faults.length > 0 ? origin : undefined
    this.#enqueue((nowMs) => {
      const recorder = this.#recorder
      if (consistency !== this.#consistency) recorder.omit('the consistency levels of single requests')
      if (!('value' in request)) {
        this.#values.delete(key)
        return recorder.add([{ delete: [key] }], nowMs)
      }
      const value = textOf(request.value.encoding, request.value.data)
      this.#values.set(key, value ?? request.value.data)
      recorder.put([{ key, value, ttlSeconds: request.ttlSeconds, from }], nowMs)
    })
  }

  #put(records: readonly SnapshotRecord[], nowMs: number | null): void {
    const wallMs = this.#lab.timers.wall()
    const writes = records
      .filter((record) => isLiveRecord(record, wallMs))
      .map(({ key, encoding, value: data, expiresAt }) => {
        const value = textOf(encoding, data)
        this.#values.set(key, value ?? data)
        return { key, value, ttlSeconds: expiresAt === null ? undefined : Math.ceil((expiresAt - wallMs) / 1000) }
      })
    this.#recorder.put(writes, nowMs)
  }

  get #hasTasks(): boolean {
    return this.#lab.model.tasks.some(({ state }) => state === 'running')
  }

  #recordEndedTasks(): void {
    if (this.#beforeTasks !== null && this.#bulkCommands === 0 && !this.#hasTasks) this.#recordTasks()
  }

  /** Records what the tasks really wrote: only the host knows generated keys, and how far a cancelled task came. */
  #recordTasks(): void {
    const before = this.#beforeTasks
    this.#beforeTasks = null
    if (before === null || this.#isReplaced) return
    const fetched = this.#records()
    this.#enqueue(async (nowMs) => {
      const isNew = ({ key, version }: SnapshotRecord): boolean =>
        before.get(key)?.version !== version && !this.#isOfLoad(key)
      this.#put([...(await fetched).values()].filter(isNew), nowMs)
    })
  }

  /** Names the nodes and keys that no recorded command explains. */
  async #nameTheRest(): Promise<void> {
    const { model, timers } = this.#lab
    const recorder = this.#recorder
    if (recorder.isFull) return
    if ((model.health.strangers ?? []).length > 0 || model.live().some(({ id }) => !recorder.has(id)))
      recorder.omit('nodes that no recorded action started')
    for (const record of (await this.#records()).values()) {
      const { key, encoding, value, deleted } = record
      const recorded = this.#values.get(key)
      const differs = isLiveRecord(record, timers.wall())
        ? recorded !== (textOf(encoding, value) ?? value)
        : deleted && record.expiresAt === null && recorded !== undefined
      if (differs && !this.#isOfLoad(key)) recorder.omitKey(key, 'changed by another client or a failed request')
    }
  }

  #isOfLoad(key: string): boolean {
    return this.#hasLoad && LOAD_KEY.test(key)
  }

  /** Never rejects, so that recording does not make a command fail. */
  async #records(): Promise<Records> {
    try {
      const { records } = await this.#lab.host.call('records', {})
      return new Map(records.map((record) => [record.key, record]))
    } catch (cause) {
      this.#recorder.omit(`keys that could not be read (${failureOf(cause).code})`)
      return new Map()
    }
  }

  /** `record` gets the time of this call. */
  #enqueue(record: (nowMs: number) => void | Promise<void>): void {
    const { nodeTime, health, faults, clock } = this.#lab.model
    const nowMs = nodeTime.now()
    const isUndisturbed = faults.every(({ state }) => state === 'waiting') && !clock.paused && clock.rate === 1
    const staysIdeal = isIdealLevel(health.level) && faults.every(({ what }) => ['hang', 'delay'].includes(what.kind))
    this.#queue = this.#queue.then(async () => {
      await record(nowMs)
      if (!this.#recorder.isFull) this.#endsIdeal = health.live > 0 && (isUndisturbed || staysIdeal)
    })
  }
}

/** A value as text, or null if it is binary. */
function textOf(encoding: 'utf8' | 'base64', data: string): string | null {
  if (encoding === 'utf8') return data
  const bytes = Buffer.from(data, 'base64')
  const text = bytes.toString()
  return Buffer.from(text).equals(bytes) ? text : null
}

/** The number of virtual nodes per machine, if all machines have the same. */
function machineSizeOf(nodes: readonly NodeView[]): number | undefined {
  const sizes = new Map<string, number>()
  for (const { id, machine = id } of nodes) sizes.set(machine, (sizes.get(machine) ?? 0) + 1)
  const [size, ...others] = new Set(sizes.values())
  return size === 1 || others.length > 0 ? undefined : size
}
