/** A student who acts on the ring by hand at every step of a lesson. */
import { expect } from 'vitest'
import type { CommandName, Request } from '../../../shared/api/contract'
import { effectOf } from '../../../shared/api/commands'
import type { Lesson, LessonFrame } from '../../../shared/formats/lesson'
import { LessonRing, RingChanged } from '../../../shared/lessons/ring'
import { LessonError, type LessonIo, newCourse, runActs } from '../../../shared/lessons/run'
import { isLive } from '../../../shared/lessons/wait'
import { PRESETS } from '../../../shared/model/fault'
import type { LabState, LookupView } from '../../../shared/model/types'
import { MIN_MESSAGE_MS } from '../../../shared/ring/limits'
import { shippedLessons } from '../lessons/shipped'
import { VirtualLab } from '../virtual-lab'
import { anyGuess, expectClaims, momentOf } from './lesson-steps'
import { ok, send } from './testing'

/** What a student can act on. `node` is the one that the step names, if it names any. */
interface Hand {
  send<C extends CommandName>(command: C, request: Request<C>): Promise<unknown>
  state: LabState
  node: string
  snapshot(): Promise<string>
  /** Does what the step's button would do. */
  doStep(): Promise<unknown>
}

const KEY = 'the student’s key'
const value = { encoding: 'utf8', data: 'mine' } as const
const inState = ({ state, node }: Hand, wanted: string): string =>
  state.nodes.find((one) => one.state === wanted)?.id ?? node
const flightOf = ({ state: { flights = [] } }: Hand): string =>
  (flights.find(({ method }) => method === 'notify') ?? flights[0])?.flight ?? 'none'

/** The actions that the window offers on a lesson's ring. The lab refuses some of them at some steps. */
export const ACTIONS: Readonly<Record<string, (hand: Hand) => Promise<unknown>>> = {
  'the step’s own action': (hand) => hand.doStep(),
  'node.add': ({ send }) => send('node.add', { mostKeys: true }),
  'node.addMany': ({ send }) => send('node.addMany', { count: 2 }),
  'node.crash': ({ send, node }) => send('node.crash', { node }),
  'node.leave': ({ send, node }) => send('node.leave', { node }),
  'node.hang': ({ send, node }) => send('node.hang', { node }),
  'node.hang and resume': ({ send, node }) => send('node.hang', { node }).then(() => send('node.resume', { node })),
  'node.resume': (hand) => hand.send('node.resume', { node: inState(hand, 'hung') }),
  'node.declareGone': (hand) => hand.send('node.declareGone', { node: inState(hand, 'hung'), confirm: true }),
  'node.restart': (hand) => hand.send('node.restart', { node: inState(hand, 'crashed') }),
  'node.forget': (hand) => hand.send('node.forget', { node: inState(hand, 'crashed') }),
  'node.forgetAll': ({ send }) => send('node.forgetAll', {}),
  'node.bulk of all nodes': ({ send, state }) =>
    send('node.bulk', { act: 'crash', nodes: state.nodes.filter(isLive).map(({ id }) => id), confirm: true }),
  'node.order to Kademlia': ({ send, node }) =>
    send('node.order', { node, order: { kademlia: { do: 'find', key: KEY } } }),
  'node.order to Raft': ({ send, node }) => send('node.order', { node, order: { raft: { do: 'time-out' } } }),
  'key.put': ({ send }) => send('key.put', { key: KEY, value }),
  'key.get': ({ send }) => send('key.get', { key: KEY }),
  'key.lookup': ({ send }) => send('key.lookup', { key: KEY }),
  'key.delete': ({ send }) => send('key.delete', { key: 'user:0001' }),
  'key.follow': ({ send }) => send('key.follow', { keys: ['user:0001'] }),
  'key.generate': ({ send }) => send('key.generate', { count: 5, prefix: 'mine:' }),
  'key.import': ({ send }) => send('key.import', { format: 'csv', text: 'key,value\nmine,1\n' }),
  'losses.acknowledge': ({ send }) => send('losses.acknowledge', {}),
  'load.start': ({ send }) => send('load.start', { ratePerSecond: 5 }),
  ...Object.fromEntries(
    PRESETS.map((preset) => [
      `fault.preset ${preset}`,
      ({ send, node }: Hand) => send('fault.preset', { preset, nodes: [node] })
    ])
  ),
  'fault.set': ({ send }) => send('fault.set', { faults: [{ kind: 'hold', from: null, to: null }] }),
  'fault.clear': ({ send }) => send('fault.clear', {}),
  'fault.ping': ({ send, node, state }) => send('fault.ping', { from: node, to: state.nodes.at(-1)?.id ?? node }),
  'break.set': ({ send }) => send('break.set', { when: { ring: 'healing' } }),
  'held.decide': ({ send }) =>
    send('fault.set', { faults: [{ kind: 'hold', from: null, to: null }] }).then(() =>
      send('held.decide', { decision: 'drop' })
    ),
  'clock.set to run': ({ send }) => send('clock.set', { rate: 1, paused: false }),
  'clock.set to pause': ({ send }) => send('clock.set', { paused: true }),
  'clock.set to a slow rate': ({ send }) => send('clock.set', { rate: 0.1 }),
  'clock.step': ({ send }) => send('clock.step', {}),
  'clock.slow to run': ({ send }) => send('clock.slow', { paused: false, automatic: true }),
  'clock.slow to pause': ({ send }) => send('clock.slow', { paused: true, automatic: true }),
  'clock.next': ({ send }) => send('clock.slow', { paused: true, automatic: true }).then(() => send('clock.next', {})),
  'clock.decide to drop': (hand) => hand.send('clock.decide', { flight: flightOf(hand), decision: 'drop' }),
  'clock.decide to deliver': (hand) => hand.send('clock.decide', { flight: flightOf(hand), decision: 'deliver' }),
  'lab.routing': ({ send }) => send('lab.routing', { fingersOnly: true }),
  'lab.start': ({ send }) => send('lab.start', { count: 1 }),
  'settings.set': ({ send, state }) => send('settings.set', { replicas: state.settings.replicas === 2 ? 1 : 2 }),
  'settings.reset': ({ send }) => send('settings.reset', {}),
  'snapshot.restore': async ({ send, snapshot }) =>
    send('snapshot.restore', { text: await snapshot(), confirm: true, aside: true })
}

/** The student acts before a step opens, while reading its question, or right after its first command. */
const TIMES = ['before', 'reading', 'during'] as const

export interface Case {
  lesson: Lesson
  id: string
  action: string
  when: (typeof TIMES)[number]
}

export const CASES: readonly Case[] = shippedLessons().flatMap((lesson) =>
  // Without acts before its questions, a lesson is the same before a step and while the student reads it.
  TIMES.filter((when) => when !== 'before' || lesson.frames.some(({ before }) => before.length > 0)).flatMap((when) =>
    Object.keys(ACTIONS).map((action) => ({ lesson, id: lesson.id, action, when }))
  )
)

/** How long the student watches an action, and how long a paused step before pressing Play. */
const WATCHING_MS = 1500
const PAUSED_MS = 10_000
/** The commands that a step sends around its acts. */
const QUERIES: readonly string[] = ['lab.state', 'key.list', 'record.tape', 'key.follow', 'clock.slow']

/**
 * Plays a lesson to its end, and sets a step up again whenever the lesson offers that. Checks every result against the
 * ring, and resolves to the steps that were set up again.
 */
export async function expectPlayable({ lesson, action, when }: Case): Promise<number[]> {
  const lab = new VirtualLab({ settings: { replicas: 3 } })
  const lookups: LookupView[] = []
  let lastLookup: LookupView | null = null
  lab.subscribe((update) => {
    for (const event of update.kind === 'batch' ? update.events : [])
      if (event.type === 'lookup' && event.lookup.key !== KEY) lookups.push((lastLookup = event.lookup))
  })
  const plain: LessonIo = { call: (command, request) => send(lab, command, request), sleep: (ms) => lab.time.pass(ms) }
  let onCommand: (() => void) | null = null
  /** Like the window, it refuses the calls of a ring that has been replaced. */
  const newRing = (): LessonRing => {
    const own: LessonRing = new LessonRing(
      {
        ...plain,
        call: async (command, request) => {
          if (own !== ring) return { ok: false, error: { code: 'cancelled', message: 'lesson is over' } }
          const reply = plain.call(command, request)
          if (!QUERIES.includes(command)) onCommand?.()
          return reply
        },
        messageMs: () => (onCommand === null ? null : MIN_MESSAGE_MS)
      },
      lesson
    )
    return own
  }
  let ring = newRing()
  /** Requests of this file that the contract refuses. */
  const invalid: string[] = []

  const act = async (frame: LessonFrame): Promise<void> => {
    const state = lab.model.state()
    const course = {
      ...newCourse(),
      lookup: lastLookup,
      gone: state.nodes.find((one) => one.state === 'crashed')?.id ?? null,
      flight: state.flights?.find(({ method }) => method === 'notify')?.flight ?? null,
      isPaused: state.clock.paused
    }
    const named = state.nodes.filter(isLive).find(({ id }) => JSON.stringify(frame.act).includes(id.slice(0, 4)))
    const hand: Hand = {
      state,
      node: (named ?? state.nodes.filter(isLive)[1])?.id ?? '',
      send: async (command, request) => {
        const { clock } = lab.model
        if (effectOf(command, request, state) === 'starts' && !clock.paused && clock.slow === undefined)
          await send(lab, 'clock.slow', { messageMs: MIN_MESSAGE_MS, automatic: true, paced: true })
        const reply = await send(lab, command, request)
        if (!reply.ok && reply.error.message.startsWith(command)) invalid.push(reply.error.message)
      },
      snapshot: async () => JSON.stringify(await ok(lab, 'snapshot.export', {})),
      doStep: () => {
        const acts = frame.act.filter((one) => one.do !== 'wait')
        return runActs({ ...plain, call: (...call) => (ring === actedOn ? plain.call(...call) : over()) }, acts, course)
      }
    }
    const actedOn = ring
    // A command may wait for as long as the ring is paused.
    void ACTIONS[action]?.(hand).catch(() => undefined)
    await lab.time.pass(WATCHING_MS)
  }

  const playStep = async (at: number, frame: LessonFrame, acts: boolean): Promise<void> => {
    if (acts && when === 'before') await act(frame)
    const openedAtMs = lab.model.atMs()
    await ring.open(frame)
    const was = await momentOf(lab)
    if (acts && when === 'reading') await act(frame)
    let noticed: Promise<unknown> = Promise.resolve()
    let isOver = false
    const interfere = async (): Promise<void> => {
      await act(frame)
      if (!isOver) await ring.check(frame.act)
      while (!(await lab.time.until(() => isOver, PAUSED_MS))) {
        const { paused, slow } = lab.model.clock
        if (paused) await send(lab, slow === undefined ? 'clock.set' : 'clock.slow', { paused: false })
      }
    }
    const stopped = new Promise<never>((_, reject) => {
      if (!acts || when !== 'during') return
      onCommand = () => {
        onCommand = null
        noticed = interfere().catch(reject)
      }
    })
    const played = ring.play(frame, anyGuess(frame))
    try {
      const result = await Promise.race([played, stopped])
      // A request to the previous ring can time out during this step.
      const own = lookups.filter(({ atMs }) => atMs >= openedAtMs)
      expectClaims(lesson, at, { was, is: await momentOf(lab), lookups: own }, result)
    } finally {
      isOver = true
      onCommand = null
      await noticed
    }
  }

  const again: number[] = []
  try {
    await ring.setUp(0, [])
    for (const [at, frame] of lesson.frames.entries())
      await playStep(at, frame, true).catch(async (cause: unknown) => {
        // A student who changes the clock in the middle of a step can also make that step fail.
        if (!(cause instanceof (when === 'during' ? LessonError : RingChanged))) throw cause
        again.push(at)
        ring = newRing()
        await ring.setUp(at, lesson.frames.map(anyGuess)).catch(async (refusal: Error) => {
          // The lab may still be restoring the student's snapshot. The lesson says so, and offers its button again.
          expect(refusal.message).toMatch(/^lab is busy/)
          await lab.time.pass(PAUSED_MS)
          ring = newRing()
          await ring.setUp(at, lesson.frames.map(anyGuess))
        })
        await playStep(at, frame, false)
      })
  } finally {
    await lab.close()
  }
  expect(invalid).toEqual([])
  return again
}

const over = (): Promise<never> => Promise.reject(new Error('the ring has been replaced'))
