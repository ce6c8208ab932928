/** Plays every built-in lesson on virtual time, and checks each answer, node name and number against the ring. */
import { afterEach, describe, expect, it } from 'vitest'
import type { Lesson, LessonFrame } from '../../../shared/formats/lesson'
import { LessonRing } from '../../../shared/lessons/ring'
import { type LessonIo, type Measured, newCourse, runActs, startLessonRing } from '../../../shared/lessons/run'
import { keysNamedIn, watchedAct } from '../../../shared/lessons/watch'
import type { Narration } from '../../../shared/model/schemas/narration'
import { termsIn } from '../../../shared/wording/glossary'
import { nodeLabel } from '../../../shared/ring/ids'
import type { LookupView } from '../../../shared/model/types'
import { shippedLessons } from '../lessons/shipped'
import { VirtualLab } from '../virtual-lab'
import { CLAIMS } from './lesson-claims'
import type { Moment } from './lesson-moment'
import { anyGuess, expectClaims, joined, momentOf, whyOf } from './lesson-steps'
import { Watcher } from './oracle/watcher'
import { inlineLab, ok, refusal, send } from './testing'

const SEEDS = Number(process.env['LESSON_SEEDS'] ?? 1)
/** How long the learner reads before each click. Odd seeds click at once. */
const READING_MS = 5000

let lab: VirtualLab | null = null
afterEach(async () => {
  await lab?.close()
  lab = null
})

/** The node names and numbers of a step that neither a checked phrase nor one of its own acts accounts for. */
function unchecked(text: string, phrases: readonly string[], { before, act }: LessonFrame): string[] {
  const named = JSON.stringify([before, act]).match(/(?<=")(?:[0-9a-f]{4}|user:\d+)(?=")/g) ?? []
  const rest = [...phrases, ...named].reduce((left, phrase) => left.replaceAll(phrase, ' '), text)
  return rest.replace(/\b[IDL]\d\b/g, '').match(/\S*\d\S*|\{\w+\}/g) ?? []
}

/** The nodes that the window highlights after these acts: the selection, a selected key's owner, and a route. */
function highlighted({ show, lookup }: Measured, ring: Moment): string[] {
  const selected = show === null ? [] : ['node' in show ? nodeLabel(show.node) : ring.owner(show.key)]
  const route = lookup === null ? [] : [lookup.origin, ...lookup.path.map(({ to }) => to), lookup.owner ?? []].flat()
  return [...selected, ...route.map(nodeLabel)]
}

/** A learner who watches in slow motion, and the last narration of each step by its title. */
interface Watching {
  messageMs: number
  narrations: Map<string, Narration>
}

/** Plays a lesson and checks each step. Resolves to the number of steps. */
async function play(lesson: Lesson, seed: number, watching?: Watching): Promise<number> {
  // A lesson brings its own ring settings. With successor lists this short, some of its answers would be wrong.
  const over = new VirtualLab({ seed, settings: { replicas: 3, successors: 2 } })
  lab = over
  const io: LessonIo = {
    call: (command, request) => send(over, command, request),
    sleep: (ms) => over.time.pass(ms),
    messageMs: () => watching?.messageMs ?? null
  }
  const lookups: LookupView[] = []
  let current = ''
  over.subscribe((update) => {
    if (update.kind !== 'batch') return
    for (const event of update.events) if (event.type === 'lookup') lookups.push(event.lookup)
    const narration = update.clock?.slow?.narration
    if (narration != null) watching?.narrations.set(current, narration)
  })
  const read = () => over.time.pass(seed % 2 === 0 ? READING_MS : 0)
  const ring = new LessonRing(io, lesson)
  await ring.setUp(0, [])
  const watcher = await Watcher.of(over)
  for (const [i, frame] of lesson.frames.entries()) {
    const { title } = frame
    over.model.flush()
    current = title
    lookups.length = 0
    const prepared = await ring.open(frame)
    await read()
    const was = await momentOf(over)
    const result = await ring.play(frame, anyGuess(frame))
    const { text, phrases } = expectClaims(lesson, i, { was, is: await momentOf(over), lookups }, result)
    const revealed = highlighted(prepared, was).filter((node) => result.verdict?.truth.includes(node))
    expect.soft(revealed, `${title}: highlighted before the answer`).toEqual([])
    expect.soft(unchecked(text, phrases, frame), title).toEqual([])
    await read()
  }
  expect([...watcher.errors], watcher.transcript).toEqual([])
  return lesson.frames.length
}

it('ships the lessons in teaching order', () => {
  expect(shippedLessons().map(({ id }) => id)).toEqual(Object.keys(CLAIMS))
})

describe.each(shippedLessons())('the lesson $id', (lesson) => {
  const first = shippedLessons().indexOf(lesson)
  it.each(Array.from({ length: SEEDS }, (_, i) => first + i))(
    'passes the checks of its claims with seed %i',
    async (seed) => {
      expect(await play(lesson, seed)).toBe(CLAIMS[lesson.id]?.steps.length)
    }
  )

  it('has the right answers in its quiz', () => {
    const answers = lesson.check.map(({ options, answer }) => options[answer])
    expect(answers).toEqual(CLAIMS[lesson.id]?.quiz.map((start) => expect.stringContaining(start)))
  })

  it('asks about no term that it has not introduced', () => {
    let seen = ''
    const unknown = ({ ask, options }: Partial<Pick<Lesson['check'][number], 'ask' | 'options'>>) =>
      termsIn(joined(ask, options)).filter((term) => !termsIn(seen).includes(term))
    for (const frame of lesson.frames) {
      seen = joined(seen, frame.text)
      if (frame.ask !== undefined) expect.soft(unknown(frame.ask), frame.title).toEqual([])
      seen = joined(seen, whyOf(frame), frame.after)
    }
    for (const question of lesson.check) expect.soft(unknown(question), question.ask).toEqual([])
  })
})

/** A step that pauses the protocol clock shows an unrepaired ring, so nothing moves. */
const watchedSteps = (lesson: Lesson) =>
  lesson.frames.filter(({ before, act }) => watchedAct(lesson, act) && !before.some((one) => one.do === 'pause'))

it.each(shippedLessons().filter((lesson) => watchedSteps(lesson).length > 0))(
  'the lesson $id has the same answers in slow motion, and narrates the nodes and keys of its questions',
  async (lesson) => {
    const narrations = new Map<string, Narration>()
    await play(lesson, 1, { messageMs: 1000, narrations })
    expect([...narrations.keys()]).toEqual(watchedSteps(lesson).map(({ title }) => title))
    for (const { title, ask } of watchedSteps(lesson)) {
      const shown = narrations.get(title)?.nodes.map(({ id }) => nodeLabel(id))
      for (const named of ask?.ask.match(/(?<!→ |:)\b[0-9a-f]{4}\b/g) ?? []) expect(shown, title).toContain(named)
    }
    for (const frame of watchedSteps(lesson).filter(({ ask }) => ask?.kind === 'keys')) {
      const { sample, followed, staying = [] } = narrations.get(frame.title)!.keys!
      const shown = [...sample.slice(0, followed), ...staying.map(({ name }) => name)]
      expect(shown.sort(), frame.title).toEqual(keysNamedIn(frame, []).sort())
    }
  }
)

it.each(['clocks', 'kademlia', 'raft'])('every step of the lesson %s opens its view', (id) => {
  const frames = shippedLessons().find((lesson) => lesson.id === id)?.frames ?? []
  expect(frames).not.toEqual([])
  for (const { before, act } of frames) expect([...before, ...act]).toContainEqual({ do: 'view', view: id })
})

it.each(['joining', 'crash', 'invariants'])('the lesson %s repairs its ring by stabilization alone', async (id) => {
  const over = (lab = new VirtualLab())
  const io: LessonIo = { call: (command, request) => send(over, command, request), sleep: (ms) => over.time.pass(ms) }
  await startLessonRing(io, shippedLessons().find((lesson) => lesson.id === id) as Lesson)
  expect(over.model.settings.periodicOnly).toBe(true)
})

it('reports every error of a lesson file, of whatever kind', async () => {
  const text = `{
    "format": "torus-lab-lesson", "version": 1, "id": "mine", "title": "Mine", "about": "Mine",
    "minutes": "two",
    "ring": { "nodes": ["2", "8", "20"] },
    "frames": [{ "title": "One", "text": "Text", "ask": { "kind": "number", "ask": "How many?", "of": "hops" } }]
  }`
  const real = inlineLab()
  const { message } = await refusal(real, 'lesson.read', { text }).finally(() => real.close())
  expect(message.split('\n')).toEqual([
    expect.stringMatching(/^line 3, column 5: minutes: .*"two"$/),
    expect.stringMatching(/^line 4, column \d+: ring.nodes.2: the same node as entry 0/),
    expect.stringMatching(/^line 5, column \d+: frames.0.ask.of: no lookup act to measure hops/)
  ])
})

it('a lesson measures all keys, not only the first page of the list', async () => {
  const over = (lab = new VirtualLab())
  const io: LessonIo = { call: (command, request) => send(over, command, request), sleep: (ms) => over.time.pass(ms) }
  await ok(over, 'lab.start', { count: 1, ids: ['8'.padEnd(40, '0')], sampleKeys: 1100 })
  // The new node directly precedes the old one, so it takes over every key.
  const { numbers } = await runActs(io, [{ do: 'add', id: '7'.padEnd(40, 'f') }], newCourse())
  expect(numbers['moved']).toBe(1100)
})
