/** Reads walkthroughs from a lab on virtual time, and checks what they say against the lab itself. */
import { expect, onTestFinished } from 'vitest'
import { type Id, nodeLabel } from '../../../shared/ids'
import type { LabSettings } from '../../../shared/model'
import { WalkthroughReader } from '../../../shared/walkthrough/reader'
import { subjectsIn } from '../../../shared/walkthrough/subjects'
import type { Step, Subject, Walkthrough } from '../../../shared/walkthrough/types'
import { VirtualLab } from '../virtual-lab'
import { ok } from './testing'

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

/** A caption that names a message: its sender, and its receiver. */
const NAMED = /(\w+) (?:asks|notifies|announces to|sends the \w+ to|copies \d+ keys? to) (N\d+|[0-9a-f]{4})\b/g

/** Every message that the caption names is drawn from its sender, and listed. */
function expectMessagesAgree({ id, what, scene, calls }: Step): void {
  const { columns = [], arrows = [] } = scene.closeUp ?? {}
  const ends = ({ from, to }: { from: Id; to: Id }) => `${nodeLabel(from)} ${nodeLabel(to)}`
  const drawn = arrows
    .filter(({ state }) => state === 'message')
    .map(({ from, to }) => ({ from: columns[from]!.node, to: columns[to]!.node }))
  for (const [, from, to] of what.matchAll(NAMED)) {
    expect([...drawn, ...(scene.messages ?? [])].map(ends), `${id}: ${what}`).toContain(`${from} ${to}`)
    expect(calls.map(ends), `${id}: ${what}`).toContain(`${from} ${to}`)
  }
}

/** What must hold of every walkthrough, whatever its subject. */
function checked(lab: VirtualLab, walkthrough: Walkthrough): Walkthrough {
  const events = eventsOf(lab)
  const calls = new Set(events.filter(({ type }) => type === 'rpc').map(({ seq }) => seq))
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
  for (const step of walkthrough.steps) {
    const text = [step.title, step.what, step.why, step.tally, step.code?.note, ...(step.scene.text ?? [])].join(' ')
    expect(text).not.toMatch(/undefined|NaN|null|\b1 \w+s\b(?<!hangs|was|is|has)| \.|\(, /)
    expect(step.calls.filter(({ seq }) => !calls.has(seq))).toEqual([])
    const { columns = [], arrows = [] } = step.scene.closeUp ?? {}
    expectMessagesAgree(step)
    for (const { from, to, label, state } of arrows) {
      const pointer = /successor|predecessor/.exec(label)?.[0]
      if (pointer === undefined) continue
      const [node, target] = [columns[from]!.node, columns[to]!.node]
      const view = step.nodes.find(({ id }) => id === node)!
      const now = pointer === 'successor' ? view.successors[0] : view.predecessor
      expect(now === target, `${step.id}: ${label} of ${nodeLabel(node)}`).toBe(state !== 'old')
      if (node !== target)
        expect(everHad(node, pointer, target), `${step.id}: ${label} of ${nodeLabel(node)}`).toBe(true)
    }
  }
  return walkthrough
}
