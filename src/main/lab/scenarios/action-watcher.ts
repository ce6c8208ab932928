/** Watches a lab for *Record my actions*: passes its initial ring, its commands and their keys to a `ScenarioRecorder`. */
import { traitsOf } from '../../../shared/api/commands'
import type { Accepted, CommandName, Responses } from '../../../shared/api/contract'
import { isLiveRecord, type SnapshotRecord } from '../../../shared/formats/snapshot'
import type { FaultView } from '../../../shared/model/fault'
import { isIdealLevel } from '../../../shared/model/settled'
import type { NodeView } from '../../../shared/model/types'
import type { Consistency } from '../../../shared/ring/consistency'
import { nodeNamed } from '../../../shared/model/node-names'
import { MAX_BULK_KEYS } from '../../../shared/ring/limits'
import { plural } from '../../../shared/util/words'
import { failureOf } from '../../host/protocol/failure'
import type { Timers } from '../../util/timers'
import type { FaultController } from '../fault-controller'
import type { HostCalls } from '../host-client'
import { ScenarioRecorder } from './scenario-recorder'
import { conditionSteps, downSteps, type Entry, renamedStep, type Seen } from './scenario-steps'
import { type Records, TaskKeys, type Written } from './task-keys'
import type { CurrentRing } from '../ring/current-ring'
import { SAMPLE_PREFIX } from '../ring/ring-plan'
import type { SettingsFile } from '../settings/settings-store'
import type { LabModel } from '../state/model'

/** The parts of a lab that the watcher reads. */
interface WatchedLab {
  readonly model: LabModel
  readonly host: HostCalls
  readonly ring: CurrentRing
  readonly faults: Pick<FaultController, 'seed'>
  readonly settingsFile: SettingsFile
  readonly timers: Timers
}

const LOAD_KEY = /^load:\d+:/

export class ActionWatcher {
  /** Resolves once the initial ring is recorded. */
  readonly started: Promise<void>
  readonly #lab: WatchedLab
  readonly #recorder: ScenarioRecorder
  readonly #consistency: Consistency
  readonly #unsubscribe: () => void
  /** Keeps the steps in order while keys are being fetched. */
  #queue: Promise<void> = Promise.resolve()
  /** The last recorded value of each key that the scenario writes or names as omitted. */
  readonly #values = new Map<string, string>()
  /** The keys of the tasks that are running. */
  #tasks: TaskKeys | null = null
  /** Aborts when the recorded ring ends. */
  readonly #ring: AbortSignal
  #hasLoad: boolean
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
    const fetched = this.#records()
    this.#enqueue(async () => {
      const records = await fetched
      // The keys come after the crashes, which would lose them, and before the faults, which would refuse them.
      recorder.add(downSteps(state), null)
      this.#put([...records.values()], null)
      recorder.add(conditionSteps(state), null)
    })
    this.started = this.#queue
    this.#ring = lab.ring.signal
    if (this.#hasTasks && !this.#ring.aborted) this.#beginTasks(fetched)
    const endTasks = (): void => this.#endTasks()
    this.#ring.addEventListener('abort', endTasks)
    const unsubscribe = model.subscribe(() => this.#checkTasks())
    this.#unsubscribe = () => {
      this.#ring.removeEventListener('abort', endTasks)
      unsubscribe()
    }
  }

  /** Runs a command, and records it if it succeeds. */
  async during<C extends CommandName, R>(command: C, request: Accepted<C>, run: () => Promise<R>): Promise<R> {
    if (this.#ring.aborted) return run()
    const { recorded } = traitsOf(command)
    if (recorded === 'bulk') return this.#duringBulk(command, request, run)
    const [before, tasks] = [this.#seen(), this.#tasks]
    const reply = await run()
    if (this.#ring.aborted) return reply
    const steps = this.#recorder.stepsOf(command, request, before, reply as Responses[C])
    const isWrite = recorded === 'key'
    this.#add(steps)
    if (isWrite) this.#write(request as Accepted<'key.put' | 'key.delete'>, reply as Responses['key.put'])
    if (isWrite || steps.length > 0) this.#noteOverlap(tasks ?? this.#tasks)
    if (command === 'load.start') this.#hasLoad = true
    if (command === 'load.stop') this.#enqueue((nowMs) => this.#recorder.endLoad(nowMs))
    return reply
  }

  async #duringBulk<C extends CommandName, R>(command: C, request: Accepted<C>, run: () => Promise<R>): Promise<R> {
    const [before, tasks] = [this.#seen(), this.#tasks ?? this.#beginTasks(this.#records())]
    tasks.commands++
    try {
      await tasks.before
      const reply = await run()
      tasks.steps.push(...this.#recorder.stepsOf(command, request, before, reply as Responses[C]))
      if ('sampleKeys' in request) tasks.onGenerate(SAMPLE_PREFIX, request.sampleKeys as number)
      if (command === 'key.generate') {
        const { prefix, count } = request as Accepted<'key.generate'>
        tasks.onGenerate(prefix, count, (reply as Responses['key.generate']).task.task)
      }
      return reply
    } finally {
      tasks.commands--
      this.#checkTasks()
    }
  }

  #seen(): Seen {
    const { faults, held, clock, nodes } = this.#lab.model
    return { faults, held, clock, nodes }
  }

  /** Records a delayed or conditional fault that has started. */
  began(fault: FaultView): void {
    if (this.#ring.aborted) return
    this.#enqueue((nowMs) => this.#recorder.began(fault, nowMs))
    this.#noteOverlap(this.#tasks)
  }

  /** Stops watching, and returns the scenario. */
  async finish(): Promise<{ text: string; warning?: string }> {
    this.#unsubscribe()
    const recorder = this.#recorder
    const nowMs = this.#lab.model.nodeTime.now()
    const isReplaced = this.#ring.aborted
    if (isReplaced) recorder.omit('everything since the ring was replaced')
    else {
      this.#endTasks()
      this.#enqueue(() => this.#nameTheRest())
    }
    await this.#queue
    recorder.endLoad(nowMs)
    const warning = recorder.warning()
    const text = recorder.text(isReplaced || recorder.isFull ? undefined : nowMs, this.#endsIdeal)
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
        return recorder.add([{ delete: [key], from }], nowMs)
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

  /** Reserves the place of the tasks' keys among the steps: the moment at which the first task began. */
  #beginTasks(before: Promise<Records>): TaskKeys {
    const tasks = (this.#tasks = new TaskKeys(before, this.#lab.model.faults))
    this.#enqueue(async (nowMs) => {
      const written = await tasks.written()
      this.#recorder.add(tasks.steps, nowMs)
      if (!tasks.outlastedFault) this.#putWritten(written, nowMs)
    })
    return tasks
  }

  #putWritten({ listed, unlisted, count }: Written, nowMs: number): void {
    this.#put(
      listed.filter(({ key }) => !this.#isOfLoad(key)),
      nowMs
    )
    if (count === 0) return
    for (const { key, value } of unlisted) this.#values.set(key, value)
    const omitted = `the names and values of ${plural(count, 'generated key')}, for which it generates others`
    this.#recorder.add([{ generate: Math.min(count, MAX_BULK_KEYS) }, { omitted }], nowMs)
  }

  #checkTasks(): void {
    if (this.#tasks?.commands === 0 && !this.#hasTasks) this.#endTasks()
  }

  #endTasks(): void {
    const tasks = this.#tasks
    if (tasks === null) return
    this.#tasks = null
    tasks.end(this.#records(), this.#lab.model)
    this.#enqueue(async (nowMs) => {
      if (tasks.outlastedFault) this.#putWritten(await tasks.written(), nowMs)
    })
  }

  #noteOverlap(tasks: TaskKeys | null): void {
    if (tasks === null) return
    this.#enqueue(() => {
      if (tasks.hasKeys) this.#recorder.omit('how actions overlapped the writing of keys, so the replay is not exact')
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
