/** What the window computes and says about a request's route, against the nodes' real requests. */
import { expect, it, onTestFinished } from 'vitest'
import { ok, send, settled, virtualLab } from '../../src/main/lab/test/testing'
import { bestPath, liveIds, routeVerdict } from '../../src/renderer/features/inspector/explain/hop-truth'
import { applyUpdate, EMPTY_LAB, type LabView } from '../../src/renderer/state/model/lab-view'
import { originFor } from '../../src/renderer/state/model/origin'
import { idOfKey } from '../../src/renderer/state/model/route'
import { liveStep, routeSteps } from '../../src/renderer/state/stage/route-steps'
import { hopCount, isShortcut } from '../../src/shared/model/hops'
import { nodeLabel } from '../../src/shared/ring/ids'
import type { LabSettings, LookupView } from '../../src/shared/model/types'
import type { RequestProgress, Route } from '../../src/shared/model/schemas/request-path'

const VALUE = { encoding: 'utf8', data: 'green' } as const

async function started(count: number, settings: Partial<LabSettings> = {}) {
  const lab = virtualLab({ replicas: 3, ...settings })
  onTestFinished(() => lab.close())
  const { nodes } = await ok(lab, 'lab.start', { count })
  await settled(lab, count)
  const view = (): LabView => applyUpdate(EMPTY_LAB, { kind: 'state', state: lab.model.state() }, 0).view
  const originOf = (key: string): string => originFor(view(), idOfKey(key, view().settings.bits), 'get')!
  const progress: RequestProgress[] = []
  lab.subscribe((update) => {
    if (update.kind === 'batch') progress.push(...(update.flights?.added ?? []).flatMap((one) => one.progress ?? []))
  })
  return { lab, nodes, view, originOf, progress }
}

const shapeOf = ({ origin, owner, predecessor, path }: Route) => ({
  ...{ origin, owner, predecessor },
  path: path.map(({ from, to, via, exponent, ok: isAnswered, end }) => ({ from, to, via, exponent, isAnswered, end }))
})

const usesFinger = ({ path }: LookupView): boolean => path.some(({ via }) => via === 'finger')

it('a get from the chosen origin uses a finger on the default ring, and most from a random origin do not', async () => {
  const { lab, originOf } = await started(16)
  const [chosen, random]: [LookupView[], LookupView[]] = [[], []]
  for (let i = 0; i < 200; i++) {
    const key = `key ${i}`
    chosen.push(await ok(lab, 'key.get', { key, from: originOf(key) }))
    random.push(await ok(lab, 'key.get', { key }))
  }
  expect(chosen.filter(usesFinger).length).toBeGreaterThanOrEqual(195)
  expect(random.filter(usesFinger).length).toBeLessThan(100)
})

it.each([
  [1, {}],
  [2, {}],
  [16, {}],
  [16, { fingersOnly: true }],
  [10, { bits: 6, successors: 2 }]
])('on an ideal ring of %i nodes with %j, every route is the ideal one', async (count, settings) => {
  const { lab, nodes, view } = await started(count, settings)
  for (let i = 0; i < 48; i++) {
    const lookup = await ok(lab, i % 3 === 0 ? 'key.lookup' : 'key.get', { key: `key ${i}`, from: nodes[i % count]! })
    const { verdict, why } = routeVerdict(lookup, bestPath(liveIds(view().nodes), lookup, view().settings))
    expect(verdict).toBe('as with correct pointers')
    expect(why.includes('the owner is in its successor list')).toBe(isShortcut(lookup))
    expect(hopCount(lookup)).toBe(lookup.hops)
  }
})

it('a route is drawn call by call, and names the owner only once a node has found it', async () => {
  const { lab, view, originOf } = await started(16, { fingersOnly: true })
  const lookup = await ok(lab, 'key.put', { key: 'watermelon', value: VALUE, from: originOf('watermelon') })
  const steps = routeSteps(lookup, view())
  const hops = lookup.path.slice(0, -1)
  expect(hops.length).toBeGreaterThan(1)
  expect(steps.map(({ route, fingers }) => [route.path.length, route.owner, fingers?.node])).toEqual([
    [0, null, undefined],
    ...hops.map(({ from }, i) => [i + 1, null, from]),
    [lookup.path.length, lookup.owner, undefined],
    [lookup.path.length, lookup.owner, undefined]
  ])
  expect(steps[1]!.what).toBe(
    `${nodeLabel(lookup.origin)} asks ${nodeLabel(hops[0]!.to)}, its last finger before watermelon.`
  )
  expect(steps.at(-1)!.messages).toMatchObject([{ from: lookup.origin, to: lookup.owner, label: 'put watermelon' }])
})

it.each([
  [1, / owns missing\.$/],
  [2, / needs no lookup: the owner is its successor\.$/],
  [3, / needs no lookup: the owner is in its successor list\.$/]
])('a ring of %i nodes needs no lookup, and says why', async (count, what) => {
  const { lab, view, originOf } = await started(count, { replicas: 1 })
  const lookup = await ok(lab, 'key.get', { key: 'missing', from: originOf('missing') })
  expect(routeSteps(lookup, view())[1]!.what).toMatch(what)
})

it('the route of a student’s program is drawn without the reasons of the lab’s own protocol', async () => {
  const { lab, view, originOf } = await started(16)
  const lookup = await ok(lab, 'key.lookup', { key: 'watermelon', from: originOf('watermelon') })
  const steps = routeSteps(lookup, { ...view(), settings: { ...view().settings, program: true } })
  expect(steps.map(({ what }) => what)).toEqual(
    lookup.path.map(({ from, to }) => `${nodeLabel(from)} sends a message to ${nodeLabel(to)}.`)
  )
  expect(steps.length).toBeGreaterThan(0)
})

it('in slow motion, the messages carry the route that the origin reports afterwards', async () => {
  const { lab, nodes, view, progress } = await started(16)
  await ok(lab, 'clock.slow', { messageMs: 100 })
  for (const from of nodes) {
    progress.length = 0
    const lookup = await ok(lab, 'key.put', { key: 'watermelon', value: VALUE, from })
    const own = progress.filter(({ trace }) => trace === lookup.trace)
    const steps = own.map((one) => liveStep(one, view()))
    const replicas = lab.model.nodes.get(lookup.owner!)!.successors.slice(0, 2)
    expect(own.findLast(({ stage }) => stage === 'copy')?.replicas).toEqual(replicas)
    if (from === lookup.owner) continue
    expect(shapeOf(own.at(-1)!)).toEqual(shapeOf(lookup))
    const recorded = routeSteps(lookup, view()).slice(1, isShortcut(lookup) ? -1 : undefined)
    expect(steps.map(({ what }) => what)).toEqual(expect.arrayContaining(recorded.map(({ what }) => what)))
  }
})

it.each(['node.hang', 'node.crash'] as const)(
  'in slow motion, a hop fails after %s as it really does',
  async (fault) => {
    const { lab, view, originOf, progress } = await started(24)
    const request = { key: 'watermelon', from: originOf('watermelon') }
    const [first] = (await ok(lab, 'key.get', request)).path
    await ok(lab, 'clock.slow', { messageMs: 100 })
    await send(lab, fault, { node: first!.to })
    const lookup = await ok(lab, 'key.get', request)
    expect(lookup.path[0]).toMatchObject({ to: first!.to, ok: false })
    expect(shapeOf(progress.at(-1)!)).toEqual(shapeOf(lookup))
    expect(routeSteps(lookup, view())[1]!.what).toMatch(/cannot connect|no answer/)
  }
)
