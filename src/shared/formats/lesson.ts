/**
 * Lessons: guided tours over the living ring. A lesson is data that anybody can write (docs/teaching.md): a ring to begin
 * with, frames with one idea and one act each, a question to be answered before the act shows it, and a check at the end.
 * The window runs it through the commands of the contract; nothing that it tells of the ring is written down beforehand.
 */
import { z } from 'zod'
import { PRESETS } from '../api/fault'
import { MAX_FAULT_MS, MAX_KEY_BYTES, MAX_REPLICAS } from '../limits'
import { MACHINE_NAME } from '../machines'
import { orderSchema } from '../services'

export const LESSON_FORMAT = 'torus-lab-lesson'
export const LESSON_VERSION = 1

/** The most that one lesson holds; longer is no lesson. */
const MAX_FRAMES = 30
const MAX_RING = 64
const MAX_KEYS = 1000
const MAX_TEXT_CHARS = 2000

const text = z.union([
  z.string().min(1).max(MAX_TEXT_CHARS),
  z.array(z.string().min(1).max(MAX_TEXT_CHARS)).min(1).max(8)
])
const name = z.string().min(1).max(300)
const idStart = z.string().regex(/^[0-9a-f]{1,40}$/, 'an id begins with 1 to 40 lower-case hex digits')
/** A node: how its id begins, or by its part in what was done last. */
const node = z.union([idStart, z.enum(['$owner', '$next', '$origin', '$picked', '$newest'])])
const key = z.string().min(1).max(MAX_KEY_BYTES)

/** What a lesson can do to the ring: commands of the contract in few words. */
const act = z.discriminatedUnion('do', [
  z.strictObject({ do: z.literal('add'), id: idStart }),
  z.strictObject({ do: z.literal('crash'), node }),
  /** All places of a machine at once. */
  z.strictObject({ do: z.literal('crash-machine'), machine: z.string().regex(MACHINE_NAME, 'a machine is m1, m2, …') }),
  z.strictObject({ do: z.literal('leave'), node }),
  z.strictObject({ do: z.literal('restart'), node }),
  z.strictObject({ do: z.literal('hang'), node }),
  z.strictObject({ do: z.literal('resume'), node }),
  z.strictObject({
    do: z.literal('put'),
    key,
    value: z.string().max(MAX_TEXT_CHARS),
    from: node.optional(),
    /** It is gone after so long. */
    ttlSeconds: z.number().positive().optional()
  }),
  z.strictObject({ do: z.literal('get'), key, from: node.optional() }),
  /** A write from each of these nodes, which may be refused; `accepted` says how many were not. */
  z.strictObject({
    do: z.literal('try-put'),
    key,
    value: z.string().max(MAX_TEXT_CHARS),
    from: z.array(node).min(1).max(8)
  }),
  z.strictObject({ do: z.literal('lookup'), key, from: node.optional() }),
  /** A lookup from the node whose path to the key is the longest. */
  z.strictObject({ do: z.literal('lookup-far'), key }),
  z.strictObject({ do: z.literal('pause') }),
  z.strictObject({ do: z.literal('resume-clock') }),
  z.strictObject({ do: z.literal('step') }),
  /** Sets a fault on by its name; with `split-brain`, `nodes` are one side and all others the other. */
  z.strictObject({ do: z.literal('fault'), preset: z.enum(PRESETS), nodes: z.array(node).min(1).max(MAX_RING) }),
  /** The clock of a node is ahead by so much, ms. */
  z.strictObject({ do: z.literal('turn-clock'), node, ms: z.number().min(-MAX_FAULT_MS).max(MAX_FAULT_MS) }),
  /** Asks a node for something that a protocol beside the ring does. */
  z.strictObject({ do: z.literal('order'), node, order: orderSchema }),
  /** Takes all faults back. */
  z.strictObject({ do: z.literal('mend') }),
  /** Waits until the ring is ideal again, nobody's list is behind, or somebody leads the group. */
  z.strictObject({ do: z.literal('wait'), for: z.enum(['ideal', 'settled', 'leader']) }),
  z.strictObject({ do: z.literal('select'), node }),
  z.strictObject({ do: z.literal('select-key'), key })
])

/** What an act is measured by: each is a number, a node or a place that the ring itself gave. */
const MEASURES = [
  'hops',
  'asked',
  'moved',
  'reshuffled',
  'lost',
  'behind',
  'live',
  'keys',
  'timeouts',
  'accepted',
  'rounds'
] as const
const NODE_MEASURES = ['owner', 'origin', 'newest', 'gone', 'nearest', 'leader'] as const

const choices = {
  options: z.array(z.string().min(1).max(300)).min(2).max(6),
  /** Place of the right one, from 0. */
  answer: z.int().min(0).max(5),
  why: text
}

const question = z.discriminatedUnion('kind', [
  /** Click the place of the circle where the key's id lies; `within` is a share of the circle either way. */
  z.strictObject({ kind: z.literal('place'), ask: name, key, within: z.number().gt(0).max(0.5).default(0.05) }),
  /** Click the node that turns out to be this. */
  z.strictObject({ kind: z.literal('node'), ask: name, of: z.enum(NODE_MEASURES) }),
  /** A number, which the act then measures; off by `within` is right. */
  z.strictObject({
    kind: z.literal('number'),
    ask: name,
    of: z.enum(MEASURES),
    unit: z.string().max(40).default(''),
    within: z.number().min(0).default(0)
  }),
  /** Which of these keys the act gives another owner. */
  z.strictObject({ kind: z.literal('keys'), ask: name, among: z.array(key).min(2).max(12) }),
  z.strictObject({ kind: z.literal('choice'), ask: name, ...choices })
])

/** Drawings beside the text, made of what the ring is at the moment. */
export const FIGURES = ['modulo', 'halving', 'lists', 'copies', 'invariants', 'sides'] as const

const frame = z.strictObject({
  title: name,
  text,
  /** Done when the frame is opened, before anything is asked. */
  before: z.array(act).max(12).default([]),
  ask: question.optional(),
  /** Done when the person says so, after the question is answered. */
  act: z.array(act).max(12).default([]),
  /** What the button says that does it. */
  verb: z.string().min(1).max(40).default('Show'),
  /** Said when it is done; `{hops}` and the other measures in braces are filled in. */
  after: text.optional(),
  figure: z.enum(FIGURES).optional()
})

const check = z.strictObject({ ask: name, ...choices })

/** A lesson file. */
export const lessonSchema = z
  .strictObject({
    $schema: z.string().optional(),
    format: z.literal(LESSON_FORMAT),
    version: z.literal(LESSON_VERSION, `a lesson of version ${LESSON_VERSION}`),
    id: z.string().regex(/^[a-z0-9-]{1,60}$/, 'an id is lower-case letters, digits and dashes'),
    title: name,
    about: z.string().min(1).max(300),
    minutes: z.int().min(1).max(60),
    ring: z.strictObject({
      /** How the ids of the first nodes begin. */
      nodes: z.array(idStart).min(1).max(MAX_RING),
      /** Nodes of each machine: the first of m1, the first of m2 and so on, then the second ones. */
      places: z.int().min(1).max(MAX_RING).default(1),
      /** Copies of each key. */
      copies: z.int().min(1).max(MAX_REPLICAS).default(1),
      /** Names of keys, or how many `user:0001`, `user:0002` … there are. */
      keys: z.union([z.int().min(0).max(MAX_KEYS), z.array(key).max(MAX_KEYS)]).default(0)
    }),
    frames: z.array(frame).min(1).max(MAX_FRAMES),
    check: z.array(check).max(10).default([])
  })
  .superRefine((lesson, context) => {
    const flaw = (path: PropertyKey[], message: string): void => context.addIssue({ code: 'custom', path, message })
    const { nodes, places } = lesson.ring
    if (nodes.length % places !== 0) flaw(['ring', 'places'], `${nodes.length} nodes are not ${places} on each machine`)
    for (const [i, start] of nodes.entries()) {
      const first = nodes.findIndex((other) => whole(other) === whole(start))
      if (first < i) flaw(['ring', 'nodes', i], `the same node as entry ${first}`)
    }
    for (const [i, { ask, act: acts }] of lesson.frames.entries()) {
      if (ask !== undefined)
        askFlaws(ask, acts).forEach(([field, message]) => flaw(['frames', i, 'ask', field], message))
    }
    for (const [i, { options, answer }] of lesson.check.entries())
      if (answer >= options.length) flaw(['check', i, 'answer'], `only ${options.length} options`)
  })

/** What a question needs of the acts after it, so that there is an answer. */
function askFlaws(ask: Question, acts: readonly LessonAct[]): [field: string, message: string][] {
  const does = (...kinds: LessonAct['do'][]): boolean => acts.some((one) => kinds.includes(one.do))
  const looks = does('get', 'put', 'lookup', 'lookup-far')
  switch (ask.kind) {
    case 'choice':
      return ask.answer >= ask.options.length ? [['answer', `only ${ask.options.length} options`]] : []
    case 'place':
      return []
    case 'keys':
      return acts.length === 0 ? [['kind', 'no act after which keys could have moved']] : []
    case 'number':
    case 'node': {
      const needs = NEEDS[ask.of]
      if (needs === 'lookup' && !looks) return [['of', `no lookup among the acts that would measure ${ask.of}`]]
      if (needs === 'tries' && !does('try-put')) return [['of', 'no write is tried that could be accepted']]
      if (needs === 'add' && !does('add')) return [['of', `no node is added that could be ${ask.of}`]]
      const searches = acts.some((one) => one.do === 'order' && 'kademlia' in one.order)
      if (needs === 'search' && !searches) return [['of', `no search by XOR that would measure ${ask.of}`]]
      if (needs === 'leader' && !acts.some((one) => one.do === 'wait' && one.for === 'leader'))
        return [['of', 'no act waits for a leader']]
      if (needs === 'gone' && !does('crash', 'crash-machine', 'leave'))
        return [['of', `no node goes that could be ${ask.of}`]]
      return []
    }
  }
}

const NEEDS: Partial<Record<Measure, 'lookup' | 'add' | 'gone' | 'tries' | 'search' | 'leader'>> = {
  leader: 'leader',
  accepted: 'tries',
  hops: 'lookup',
  asked: 'lookup',
  timeouts: 'lookup',
  owner: 'lookup',
  origin: 'lookup',
  newest: 'add',
  gone: 'gone',
  rounds: 'search',
  nearest: 'search'
}

/** The whole id that a start stands for. */
export const wholeId = (start: string): string => whole(start)

function whole(start: string): string {
  return start.padEnd(40, '0')
}

export type Lesson = z.output<typeof lessonSchema>
export type LessonFrame = Lesson['frames'][number]
export type LessonAct = z.output<typeof act>
export type LessonNode = z.output<typeof node>
export type Question = z.output<typeof question>
export type Measure = (typeof MEASURES)[number] | (typeof NODE_MEASURES)[number]
export type Figure = (typeof FIGURES)[number]

/** The commands on lessons, for the contract. */
export const lessonCommands = {
  /** The lessons that the lab brings. */
  'lesson.list': z.object({}),
  /** Reads the text of a lesson file, touching nothing; every flaw is named with its line and column. */
  'lesson.read': z.object({ text: z.string().max(1024 * 1024) })
} as const
