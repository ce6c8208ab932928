/** Walkthroughs on the Chord paper's ring as text, so that a diff shows what a student sees. Update them with `-u`. */
import { expect, onTestFinished, test } from 'vitest'
import { arcLabel, nodeLabel } from '../../../shared/ring/ids'
import { PAPER_RING } from '../../../shared/ring/paper-ring'
import { subjectAt } from '../../../shared/walkthrough/subjects'
import type { Step, Walkthrough } from '../../../shared/walkthrough/types'
import { VirtualLab } from '../virtual-lab'
import { ok, send } from './testing'
import { eventsOf, latest, read, stepOf } from './walkthrough-oracle'

function transcriptOf({ title, what, why, scene, code, calls }: Step) {
  const { columns = [], arrows = [] } = scene.closeUp ?? {}
  const arrow = (from: string, to: string, label: string) => `${nodeLabel(from)} → ${nodeLabel(to)} ${label}`
  const isUsual = (state: string) => ['steady', 'message', 'request'].includes(state)
  const withState = (label: string, state: string) => (isUsual(state) ? label : `${label} (${state})`.trim())
  const rows = {
    text: scene.text ?? [],
    vote: [scene.closeUp?.range?.agreement ?? []].flat(),
    node: columns
      .filter(({ role, chips }) => role !== '' || chips.length > 0)
      .map(({ node, role, chips }) =>
        [`${nodeLabel(node)} ${role}`.trim(), ...chips.map(({ text, state }) => `${text} ${state}`.trim())].join(', ')
      ),
    arrow: [
      ...arrows.map(({ from, to, label, state, outside }) =>
        arrow(columns[from]!.node, outside ?? columns[to]!.node, withState(label, state))
      ),
      ...(scene.messages ?? []).map(({ from, to, label, kind }) => arrow(from, to, withState(label, kind))),
      ...(scene.pointer === undefined ? [] : [arrow(...scene.pointer, 'pointer')])
    ],
    range: (scene.ranges ?? []).map((range) => arcLabel(...range)),
    keys: (scene.flights ?? []).map(({ from, to, keys }) => arrow(from, to, String(keys))),
    listed: [...new Set(calls.map(({ from, to, method }) => arrow(from, to, method)))].sort(),
    code: (code?.marked ?? []).map((line) => code!.lines[line]!.trim())
  }
  const lines = Object.entries(rows).flatMap(([name, texts]) => texts.map((text) => `  ${name}: ${text}`))
  return [`# ${title}`, what, why, ...lines, ''].join('\n').replace(/[\d.]+ [mµ]?s\b/g, '<time>')
}

const expectTranscript = (name: string, { steps }: Walkthrough) =>
  expect(steps.map(transcriptOf).join('\n')).toMatchFileSnapshot(`transcripts/${name}.txt`)

const VALUE = { encoding: 'utf8', data: 'green' } as const

async function paperRing(settings = {}) {
  const { bits, ids, keys, variant } = PAPER_RING
  const lab = new VirtualLab({ seed: 1, settings: { replicas: 3, bits, ...variant, ...settings } })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: ids.length, ids })
  for (const key of keys) await ok(lab, 'key.put', { key, value: VALUE })
  await lab.time.pass(6000)
  return lab
}

test.each([
  ['lookup', 'request', 'key.lookup', { id: '36', from: 'N8' }, {}],
  ['get', 'request', 'key.get', { key: 'willow', from: 'N8' }, {}],
  ['put', 'request', 'key.put', { key: 'willow', from: 'N8', value: VALUE }, {}],
  ['delete', 'request', 'key.delete', { key: 'onion', from: 'N8' }, {}],
  ['join', 'join', 'node.add', { id: '1a' }, {}],
  ['join-announced', 'join', 'node.add', { id: '1a' }, { periodicOnly: false }],
  ['crash', 'crash', 'node.crash', { node: 'N32' }, {}],
  ['crash-one-copy', 'crash', 'node.crash', { node: 'N32' }, { replicas: 1 }],
  ['leave', 'leave', 'node.leave', { node: 'N32' }, {}]
] as const)('the walkthrough of %s matches its transcript', async (name, kind, command, request, settings) => {
  const lab = await paperRing(settings)
  await ok(lab, command, request as never)
  await expectTranscript(name, await latest(lab, kind))
})

test('the walkthroughs of a hang and a resume match their transcripts', async () => {
  const lab = await paperRing()
  await ok(lab, 'node.hang', { node: 'N32' })
  await expectTranscript('hang', await latest(lab, 'hang'))
  await ok(lab, 'node.resume', { node: 'N32' })
  await expectTranscript('resume', await latest(lab, 'resume'))
})

test('the walkthrough of a failed get matches its transcript', async () => {
  const lab = await paperRing({ replicas: 1 })
  await ok(lab, 'node.hang', { node: 'N32' })
  await send(lab, 'key.get', { key: 'corn', from: 'N8' })
  await expectTranscript('get-failed', await latest(lab, 'request'))
})

test('the walkthroughs of a partition and its healing match their transcripts', async () => {
  const lab = await paperRing()
  await ok(lab, 'fault.preset', { preset: 'split-brain', nodes: ['N8', 'N14', 'N21'] })
  await expectTranscript('partition', await latest(lab, 'partition'))
  await ok(lab, 'key.put', { key: 'onion', from: 'N8', value: VALUE })
  await ok(lab, 'fault.clear', {})
  await expectTranscript('heal', await latest(lab, 'heal'))
})

test('the walkthroughs of a Raft election and a commit match their transcripts', async () => {
  const lab = await paperRing()
  await ok(lab, 'node.order', { node: 'N8', order: { raft: { do: 'form', nodes: PAPER_RING.ids.slice(2, 4) } } })
  await lab.time.pass(3000)
  await ok(lab, 'node.crash', { node: 'N8' })
  await lab.time.pass(5000)
  const election = await latest(lab, 'election')
  await expectTranscript('election', election)
  const node = stepOf(election, 'majority').code!.actor!
  await ok(lab, 'node.order', { node, order: { raft: { do: 'set', name: 'config/a', value: 'one' } } })
  await expectTranscript('commit', await latest(lab, 'commit'))
})

test('the walkthrough of three simultaneous crashes matches its transcript', async () => {
  const lab = await paperRing()
  await ok(lab, 'node.bulk', { act: 'crash', nodes: ['N14', 'N32', 'N51'], confirm: true })
  await lab.time.pass(100)
  const events = eventsOf(lab)
  const action = events.filter(({ type }) => type === 'user').at(-1)!
  await expectTranscript('many', await read(lab, subjectAt(events, action.seq)!))
})

test.each([
  ['key.lookup', { id: '36', from: 'N8' }, 'request', 'hash hop-1 hop-2 owner answer'],
  ['node.add', { id: '1a' }, 'join', 'find copy-list notify migrate switch ask stabilize catch-up summary']
] as const)('%s has the steps of How Chord works, and lists every call', async (command, request, kind, ids) => {
  const lab = await paperRing()
  await ok(lab, command, request as never)
  const { steps, fromMs, tookMs, calls } = await latest(lab, kind)
  expect(steps.map(({ id }) => id).join(' ')).toBe(ids)
  const listed = new Set(
    steps.flatMap((step) => [...step.calls, ...(step.otherCalls?.first ?? [])]).map(({ seq }) => seq)
  )
  const made = eventsOf(lab).filter(
    (event) =>
      event.type === 'rpc' &&
      (kind === 'join' || event.method === 'route') &&
      event.startedMs >= fromMs &&
      event.startedMs <= fromMs + tookMs
  )
  expect(made.filter(({ seq }) => !listed.has(seq))).toEqual([])
  expect(listed.size).toBe(calls)
})
