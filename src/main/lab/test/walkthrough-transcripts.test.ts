/** Walkthroughs on the Chord paper's ring as text, so that a diff shows what a student sees. Update them with `-u`. */
import { expect, onTestFinished, test } from 'vitest'
import { arcLabel, nodeLabel } from '../../../shared/ids'
import { PAPER_RING } from '../../../shared/paper-ring'
import type { Step } from '../../../shared/walkthrough/types'
import { VirtualLab } from '../virtual-lab'
import { ok } from './testing'
import { latest } from './walkthrough-oracle'

function transcriptOf({ title, what, why, scene, code, calls }: Step) {
  const { columns = [], arrows = [] } = scene.closeUp ?? {}
  const arrow = (from: string, to: string, label: string) => `${nodeLabel(from)} → ${nodeLabel(to)} ${label}`
  const rows = {
    arrow: [
      ...arrows.map(({ from, to, label }) => arrow(columns[from]!.node, columns[to]!.node, label)),
      ...(scene.messages ?? []).map(({ from, to, label }) => arrow(from, to, label)),
      ...(scene.pointer === undefined ? [] : [arrow(...scene.pointer, 'pointer')])
    ],
    range: scene.range === undefined ? [] : [arcLabel(...scene.range)],
    keys: (scene.flights ?? []).map(({ from, to, keys }) => arrow(from, to, String(keys))),
    listed: [...new Set(calls.map(({ from, to, method }) => arrow(from, to, method)))].sort(),
    code: (code?.marked ?? []).map((line) => code!.lines[line]!.trim())
  }
  const lines = Object.entries(rows).flatMap(([name, texts]) => texts.map((text) => `  ${name}: ${text}`))
  return [`# ${title}`, what, why, ...lines, ''].join('\n')
}

const VALUE = { encoding: 'utf8', data: 'green' } as const

test.each([
  ['lookup', 'request', 'key.lookup', { id: '36', from: 'N8' }, true],
  ['get', 'request', 'key.get', { key: 'willow', from: 'N8' }, true],
  ['put', 'request', 'key.put', { key: 'willow', from: 'N8', value: VALUE }, true],
  ['join', 'join', 'node.add', { id: '1a' }, true],
  ['join-announced', 'join', 'node.add', { id: '1a' }, false],
  ['crash', 'crash', 'node.crash', { node: 'N32' }, true],
  ['leave', 'leave', 'node.leave', { node: 'N32' }, true]
] as const)('%s', async (name, kind, command, request, periodicOnly) => {
  const { bits, ids, keys, variant } = PAPER_RING
  const lab = new VirtualLab({ seed: 1, settings: { replicas: 3, bits, ...variant, periodicOnly } })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: ids.length, ids })
  for (const key of keys) await ok(lab, 'key.put', { key, value: VALUE })
  await lab.time.pass(6000)
  await ok(lab, command, request as never)
  const { steps } = await latest(lab, kind)
  await expect(steps.map(transcriptOf).join('\n')).toMatchFileSnapshot(`transcripts/${name}.txt`)
})
