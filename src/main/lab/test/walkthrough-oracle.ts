/** Reads walkthroughs from a lab on virtual time, and checks what they say against the lab itself. */
import { expect, onTestFinished } from 'vitest'
import type { Recorded } from '../../../shared/model/events'
import { arcLabel, type Id, nodeLabel } from '../../../shared/ring/ids'
import type { LabSettings } from '../../../shared/model/types'
import { WalkthroughReader } from '../../../shared/walkthrough/reader'
import { SIMULTANEOUS_MS } from '../../../shared/walkthrough/script'
import { subjectsIn } from '../../../shared/walkthrough/subjects'
import type { Step, Subject, Walkthrough } from '../../../shared/walkthrough/types'
import { VirtualLab } from '../virtual-lab'
import { ok } from './testing'
import { branchErrors } from './walkthrough-branches'
import { messageErrors } from './walkthrough-messages'

/** A ring at rest with 100 keys. `ids` are prefixes, or a number of hashed ids. */
export async function ringAtRest(ids: string[] | number, settings: Partial<LabSettings> = {}, seed = 1) {
  const lab = new VirtualLab({ seed, settings: { replicas: 3, ...settings } })
  onTestFinished(() => lab.close())
  const digits = Math.ceil((settings.bits ?? 160) / 4)
  const request =
    typeof ids === 'number' ? { count: ids } : { count: ids.length, ids: ids.map((id) => id.padEnd(digits, '0')) }
  const { nodes } = await ok(lab, 'lab.start', { ...request, sampleKeys: 100 })
  await lab.time.pass(4000)
  return { lab, nodes: [...nodes].sort() }
}

export const eventsOf = (lab: VirtualLab) =>
  lab.model.record.batches(0, Infinity, Infinity).flatMap(({ events }) => events)

/** Reads a walkthrough as the window does: again and again, until it is complete. */
export async function read(lab: VirtualLab, subject: Subject): Promise<Walkthrough> {
  const reader = new WalkthroughReader((command, request) => ok(lab, command, request), subject)
  for (;;) {
    const walkthrough = await reader.read()
    if (walkthrough.isComplete) return checked(lab, walkthrough)
    await lab.time.pass(1000)
  }
}

/** The walkthrough of the newest subject of a kind. */
export async function latest(lab: VirtualLab, kind: Subject['kind']): Promise<Walkthrough> {
  const find = () =>
    subjectsIn(eventsOf(lab))
      .reverse()
      .find((one) => one.kind === kind)
  await lab.time.pass(100)
  expect(find(), `a ${kind} in the recording`).toBeDefined()
  return read(lab, find()!)
}

export const stepOf = ({ steps }: Walkthrough, id: string): Step => {
  expect(steps.map((step) => step.id)).toContain(id)
  return steps.find((step) => step.id === id)!
}

/** How a step's caption, picture, calls and pseudocode disagree with each other, or with the recording's `events`. */
export const stepErrors = (step: Step, events: readonly Recorded[]): string[] =>
  [...messageErrors(step), ...branchErrors(step, events), ...rangeErrors(step, events)].map(
    (error) => `${step.id} (${step.what}) ${error}`
  )

/** Keys in flight need a transfer between their ends, and the marked ranges must be those of these transfers. */
function rangeErrors({ id, scene: { flights = [], ranges = [] } }: Step, events: readonly Recorded[]): string[] {
  if (flights.length === 0 || id === 'replicas') return []
  const moved = events.flatMap((event) =>
    event.type === 'transfer' &&
    event.phase === 'committed' &&
    flights.some(({ from, to }) => from === event.from && to === event.to)
      ? [arcLabel(event.start, event.end)]
      : []
  )
  const wrong = ranges.map((range) => arcLabel(...range)).filter((range) => !moved.includes(range))
  return ranges.length === 0 ? ['keys move, but no range is marked'] : wrong.map((range) => `did not move: ${range}`)
}

/** Steps whose calls had all ended well before the previous step. Summaries of many nodes overlap the other steps. */
const lateSteps = (steps: readonly Step[]): string[] =>
  steps
    .filter(({ calls, code }, index) => {
      const previousMs = steps[index - 1]?.atMs ?? 0
      return code?.actor != null && calls.length > 0 && calls.every(({ atMs }) => atMs < previousMs - SIMULTANEOUS_MS)
    })
    .map(({ id }) => id)

/** What must hold of every walkthrough, whatever its subject. */
function checked(lab: VirtualLab, walkthrough: Walkthrough): Walkthrough {
  const events = eventsOf(lab)
  const calls = new Set(events.filter(({ type }) => type === 'rpc' || type === 'peer-dead').map(({ seq }) => seq))
  const everHad = (node: Id, pointer: string, target: Id) =>
    events.some((event) =>
      pointer === 'successor'
        ? event.type === 'successors-changed' &&
          event.node === node &&
          [event.before[0], event.after[0]].includes(target)
        : event.type === 'predecessor-changed' && event.node === node && [event.before, event.after].includes(target)
    )
  expect(new Set(walkthrough.steps.map(({ id }) => id)).size).toBe(walkthrough.steps.length)
  const times = walkthrough.steps.map(({ atMs }) => atMs)
  expect(times).toEqual([...times].sort((a, b) => a - b))
  expect(lateSteps(walkthrough.steps), walkthrough.title).toEqual([])
  const since = events.filter(({ atMs }) => atMs >= walkthrough.fromMs)
  const errors = walkthrough.steps.flatMap((step) => stepErrors(step, since))
  // The recording of a busy ring omits calls, and the walkthrough says so.
  const lacksCalls = walkthrough.notes.some((note) => note.endsWith('cannot be listed.'))
  expect(
    errors.filter((error) => !(lacksCalls && error.includes('not listed'))),
    walkthrough.title
  ).toEqual([])
  for (const step of walkthrough.steps) {
    const text = [step.title, step.what, step.why, step.tally, step.code?.note, ...(step.scene.text ?? [])].join(' ')
    expect(text).not.toMatch(/undefined|NaN|null|\b1 \w+s\b(?<!hangs|was|is|has)| \.|\(, /)
    expect(step.calls.filter(({ seq, ok }) => !calls.has(seq) && (ok || seq >= 0))).toEqual([])
    const { columns = [], arrows = [] } = step.scene.closeUp ?? {}
    for (const { from, to, label, state, side, outside } of arrows) {
      if (!['steady', 'new', 'stale', 'old'].includes(state)) continue
      const pointer = side === 'above' ? 'successor' : 'predecessor'
      const [node, target] = [columns[from]!.node, outside ?? columns[to]!.node]
      const view = step.nodes.find(({ id }) => id === node)!
      const now = pointer === 'successor' ? view.successors[0] : view.predecessor
      expect(now === target, `${step.id}: ${label} of ${nodeLabel(node)}`).toBe(state !== 'old')
      if (node !== target)
        expect(everHad(node, pointer, target), `${step.id}: ${label} of ${nodeLabel(node)}`).toBe(true)
    }
  }
  return walkthrough
}
