/** Hides from viewers what happened before the shared ring began. The log and the recording outlive a ring. */
import { refused } from '../../../shared/api/connection'
import type { Accepted, CommandName, Reply, Responses } from '../../../shared/api/contract'
import type { Batch, Update } from '../../../shared/model/schemas/stream'
import type { LabState } from '../../../shared/model/types'
import type { LabApi } from '../../api/lab-api'

/** The state in which a ring began. Every event up to `seq` belongs to an earlier ring. */
export type RingStart = Pick<LabState, 'seq' | 'atMs' | 'tasks' | 'scenario' | 'workload'>

/** Follows the lab's rings. The returned function gives the start of the current one, or null for the lab's first. */
export function followRingStart(lab: LabApi): () => RingStart | null {
  let start: RingStart | null = null
  let isFirst = true
  lab.subscribe((update) => {
    // After the first state, the lab sends one only when it begins a ring.
    if (update.kind === 'state' && !isFirst) start = update.state
    isFirst = false
  })
  return () => start
}

/** The lab as if its run had begun at `start`. It answers only the commands of viewers. */
export function labSince(lab: LabApi, start: RingStart | null): LabApi {
  if (start === null) return lab
  const rules = rulesOf(start)
  return {
    subscribe: (listener) => lab.subscribe((update) => listener(updateSince(start, update))),
    async handle<C extends CommandName>(command: C, given: Accepted<C>): Promise<Reply<C>> {
      const rule = rules[command] as Rule<C> | undefined
      const request = rule?.request === undefined ? given : rule.request(given)
      if (rule === undefined || request === null) return NOT_SHARED
      const reply = await lab.handle(command, request)
      if (!reply.ok || rule.reply === undefined) return reply
      const value = rule.reply(reply.value)
      return value === null ? NOT_SHARED : { ok: true, value }
    }
  }
}

const NOT_SHARED = refused('not-found', 'viewers see nothing from before the shared ring')

/** Narrows a request or its reply. Null refuses it. */
interface Rule<C extends CommandName> {
  request?(request: Accepted<C>): Accepted<C> | null
  reply?(reply: Responses[C]): Responses[C] | null
}

/** The rule for each command of viewers. One without a rule is refused. */
function rulesOf(start: RingStart): { [C in CommandName]?: Rule<C> } {
  const { seq, atMs } = start
  const events = <T extends { seq: number }>(all: readonly T[]): T[] => all.filter((event) => event.seq > seq)
  const samples = <T extends { atMs: number }>(all: readonly T[]): T[] => all.filter((sample) => sample.atMs >= atMs)
  const calls = <T extends { startedMs: number }>(all: readonly T[]): T[] =>
    all.filter((call) => call.startedMs >= atMs)
  const notEarlier = <T extends { atMs?: number | undefined }>(one: T): T | null =>
    (one.atMs ?? atMs) < atMs ? null : one
  return {
    // These four know only the current ring.
    'lab.alive': {},
    'node.detail': {},
    'losses.list': {},
    'fault.measured': {},
    'key.list': { request: notEarlier },
    'key.history': {
      request: notEarlier,
      reply: (history) => ({ ...history, changes: samples(history.changes), fromMs: Math.max(history.fromMs, atMs) })
    },
    'events.page': {
      reply: (page) => ({ events: events(page.events), oldestSeq: Math.max(page.oldestSeq, seq + 1) })
    },
    'record.info': {
      reply: (info) => ({
        ...info,
        fromMs: Math.max(info.fromMs, atMs),
        fromSeq: Math.max(info.fromSeq, seq),
        stretches: info.stretches
          .filter(({ toMs }) => toMs >= atMs)
          .map((span) => ({ ...span, fromMs: Math.max(span.fromMs, atMs) }))
      })
    },
    'record.tape': {
      reply: (timeline) => ({
        seconds: samples(timeline.seconds),
        lags: samples(timeline.lags),
        writes: samples(timeline.writes),
        events: events(timeline.events)
      })
    },
    'record.moment': {
      request: (request) => ((request.seq ?? seq) < seq ? null : notEarlier(request)),
      reply: (moment) =>
        notEarlier(moment.state) && { ...moment, state: stateSince(start, moment.state), events: events(moment.events) }
    },
    'record.batches': {
      request: (request) => (request.toMs < atMs ? null : { ...request, afterMs: Math.max(request.afterMs, atMs) }),
      reply: ({ batches, more }) => ({ batches: batches.map((batch) => batchSince(start, batch)), more })
    },
    'record.trace': { reply: (trace) => ({ ...trace, rpcs: calls(trace.rpcs), events: events(trace.events) }) },
    'record.requests': { reply: (requests) => ({ events: events(requests.events) }) },
    'record.lookup': { reply: notEarlier },
    'record.history': {
      request: (request) => ({ ...request, fromMs: Math.max(request.fromMs, atMs) }),
      reply: (history) => ({ ...history, rpcs: calls(history.rpcs), events: events(history.events) })
    }
  }
}

/** Whether a scenario or a load belongs to an earlier ring. The state lists the latest of each, however old it is. */
const isEarlier = (run: { startedAtMs: number } | null | undefined, then: { startedAtMs: number } | null): boolean =>
  run != null && run.startedAtMs === then?.startedAtMs

/** A scenario that is running when its ring begins has started that ring. */
const endedScenario = ({ scenario }: RingStart): RingStart['scenario'] =>
  scenario?.state === 'running' ? null : scenario

const tasksSince = (start: RingStart, tasks: LabState['tasks']): LabState['tasks'] =>
  tasks.filter(({ task }) => !start.tasks.some((earlier) => earlier.task === task))

function stateSince(start: RingStart, state: LabState): LabState {
  return {
    ...state,
    tasks: tasksSince(start, state.tasks),
    scenario: isEarlier(state.scenario, endedScenario(start)) ? null : state.scenario,
    workload: isEarlier(state.workload, start.workload) ? null : state.workload
  }
}

/** Work that the end of its ring has cut off reports its own end in a later batch. */
function batchSince(start: RingStart, { workload, ...batch }: Batch): Batch {
  const isShown = workload !== undefined && !isEarlier(workload, start.workload)
  return { ...batch, tasks: tasksSince(start, batch.tasks), ...(isShown && { workload }) }
}

const updateSince = (start: RingStart, update: Update): Update =>
  update.kind === 'state' ? { ...update, state: stateSince(start, update.state) } : batchSince(start, update)
