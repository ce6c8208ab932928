import { expect, test } from 'vitest'
import { KnownLimits, type Side } from './known-limits'
import type { Profile } from './profile'
import type { Slot } from './slot'
import { ViewChecker } from './view-checker'

const slotOf = (id: string, isUp: boolean, known = 0): Slot =>
  ({ id, node: isUp ? { life: id, epochAt: () => known } : null }) as unknown as Slot

test('a partly replaced view counts as stuck while its majority needs a vanished host', () => {
  const [up, away] = [slotOf('80', true, 2), slotOf('c0', false)]
  const watch = new ViewChecker([up, away], { replicas: 2, successors: 2, faults: [] } as unknown as Profile)
  const view = (start: string, end: string, epoch: number, ...members: Slot[]) => ({
    ...{ start, end, epoch, forgottenMs: 0 },
    members: members.map(({ id }) => ({ id, life: id }))
  })
  const isStuck = (): boolean => watch.isStuck((slot) => slot === away)
  watch.decided([view('00', '80', 1, up, away)])
  expect(isStuck()).toBe(true)
  watch.decided([view('00', '40', 2, up)])
  expect(isStuck()).toBe(true)
  // A late report of the first view changes nothing.
  watch.decided([view('40', '80', 2, up), view('00', '80', 1, up, away)])
  expect(isStuck()).toBe(false)
})

test('a view that no live node knows counts as stuck while a vanished host might know it', () => {
  const [up, away] = [slotOf('80', true, 1), slotOf('c0', false)]
  const watch = new ViewChecker([up, away], { replicas: 2, successors: 2, faults: [] } as unknown as Profile)
  watch.decided([{ start: '00', end: '40', epoch: 2, forgottenMs: 0, members: [{ id: '80', life: '80' }] }])
  expect([watch.isStuck((slot) => slot === away), watch.isStuck(() => false)]).toEqual([true, false])
})

test.each([
  ['is a violation while a live node knows the previous view', 2, 'V3 nothing given up while enough members live'],
  ['is allowed if no live node knows the previous view', 0, undefined]
])('restarting a range %s', (_, known, predicate) => {
  const slots = [slotOf('40', false), slotOf('80', true, 3), slotOf('c0', true, known)]
  const watch = new ViewChecker(slots, { replicas: 3, successors: 2, faults: [] } as unknown as Profile)
  const members = slots.map(({ id }) => ({ id, life: id }))
  watch.decided([{ start: '00', end: '40', epoch: 2, members, forgottenMs: 0 }])
  const begun = { start: '00', end: '40', epoch: 3, members: ['80'], lossy: true }
  expect(watch.began({ type: 'view-changed', node: '80', ...begun })?.predicate).toBe(predicate)
})

test.each([
  ['a violation if another live node knows that view', 4, 'V3 nothing given up while enough members live'],
  ['allowed if only the dead knew that view', 3, undefined]
])('restarting a range with the epoch of its last view is %s', (_, known, predicate) => {
  const slots = [slotOf('40', false), slotOf('80', true, 4), slotOf('c0', true, known)]
  Object.assign(slots[1]!.node!, { beliefs: () => ({ predecessor: 'c0', successors: [] }) })
  const watch = new ViewChecker(slots, { replicas: 3, successors: 2, faults: [] } as unknown as Profile)
  const members = ['40', 'c0'].map((id) => ({ id, life: id }))
  watch.decided([{ start: '00', end: '40', epoch: 4, members, forgottenMs: 0 }])
  const begun = { start: '00', end: '40', epoch: 4, members: ['80'], lossy: true }
  expect(watch.began({ type: 'view-changed', node: '80', ...begun })?.predicate).toBe(predicate)
})

test.each([
  ['a violation', false, 'V3 nothing given up while enough members live'],
  ['a second restart if the live view is lossy too', true, undefined]
])('restarting a range below the epoch of its live view is %s', (_, lossy, predicate) => {
  const slots = [slotOf('40', true, 2), slotOf('80', true, 5), slotOf('c0', true, 5)]
  for (const { node } of slots) Object.assign(node!, { beliefs: () => ({ predecessor: 'c0', successors: [] }) })
  const watch = new ViewChecker(slots, { replicas: 1, successors: 2, faults: [] } as unknown as Profile)
  const begin = (node: string, epoch: number, isLossy: boolean) =>
    watch.began({ type: 'view-changed', node, start: '00', end: '40', epoch, members: [node], lossy: isLossy })
  begin('80', 5, lossy)
  expect(begin('40', 2, true)?.predicate).toBe(predicate)
})

test.each([
  ['both follow the last view', 4, 4, true],
  ['the first missed the last view, which the second follows', 2, 4, true],
  ['the second follows the first', 4, 5, false],
  ['the second follows a successor of the first', 2, 6, false]
])('two restarts after epoch 3 are two lineages unless one follows the other: %s', (_, first, second, isTwice) => {
  const slots = ['40', '80', 'c0'].map((id) => slotOf(id, false))
  const watch = new ViewChecker(slots, { replicas: 1, successors: 2, faults: [] } as unknown as Profile)
  const arc = { start: '00', end: '40' }
  const begin = (node: string, epoch: number, lossy: boolean) =>
    watch.began({ type: 'view-changed', node, ...arc, epoch, members: [node], lossy })
  begin('40', 3, false)
  begin('80', first, true)
  begin('c0', second, true)
  expect(watch.wasBegunTwice(arc)).toBe(isTwice)
})

test.each([
  ['has yet to hand it off', [{ keyId: '20' }], false],
  ['has handed it off', [], true]
])('a write of a replaced lineage is safe only after its hand-off: the writer %s', (_, records, survives) => {
  const writer = { id: '80', node: { holds: () => false, views: () => [] }, store: { range: () => records } }
  const slots = [slotOf('40', true), writer as unknown as Slot]
  const watch = new ViewChecker(slots, { replicas: 1, successors: 2, faults: [] } as unknown as Profile)
  watch.decided([{ start: '00', end: '40', epoch: 2, forgottenMs: 0, members: [{ id: '40', life: '40' }] }])
  expect(watch.survives('20', ['80'], '80')).toBe(survives)
})

/** Node 40 leaves (00, 40] to c0 on side 0. Node 80 then starts on side 1, and restarts the range from the view of 40. */
const MISSED_LEAVE = {
  replicas: 1,
  withinGuarantee: false,
  leftOn: { partition: 1, index: 0 } as Side | null,
  startedOn: { partition: 1, index: 1 } as Side | null,
  order: 'leave, start',
  leftRange: { start: '00', end: '40' },
  foundSilent: 'f0',
  successor: 'e0',
  epoch: 2
}

test.each<[string, Partial<typeof MISSED_LEAVE>, boolean]>([
  ['is a known limit', {}, true],
  ['is a known limit in a run that keeps every majority', { withinGuarantee: true }, true],
  ['is a violation with more copies', { replicas: 2 }, false],
  ['is a violation if the node crashed instead', { order: 'start' }, false],
  ['is a violation if the owner started before the leave', { order: 'start, leave' }, false],
  ['is a violation if the node left outside a partition', { leftOn: null }, false],
  ['is a violation if the owner started outside a partition', { startedOn: null }, false],
  ['is a violation if the owner started in a later partition', { startedOn: { partition: 2, index: 1 } }, false],
  ['is a violation if the owner started on the same side', { startedOn: { partition: 1, index: 0 } }, false],
  ['is a violation if the node left another range', { leftRange: { start: 'e0', end: '00' } }, false],
  ['is a violation if the owner found the node silent', { foundSilent: '40' }, false],
  ['is a violation if the owner points to the new holder', { successor: 'c0' }, false],
  ['is a violation if the owner knew the view of the new holder', { epoch: 4 }, false],
  ['is a violation in a run that keeps every majority, too', { withinGuarantee: true, order: 'start' }, false]
])('with one copy, restarting the range of a node that left across a partition %s', (_, change, isLimit) => {
  const { replicas, withinGuarantee, leftOn, startedOn, order, leftRange, foundSilent, successor, epoch } = {
    ...MISSED_LEAVE,
    ...change
  }
  const slots = [slotOf('40', false), slotOf('80', true, epoch), slotOf('c0', true, 3), slotOf('d0', true, 3)]
  for (const { id, node } of slots.slice(1))
    Object.assign(node!, { beliefs: () => ({ predecessor: '00', successors: [id === '80' ? successor : 'c0'] }) })
  const limits = new KnownLimits(slots)
  const profile = { replicas, withinGuarantee, successors: 2, faults: [] } as unknown as Profile
  const watch = new ViewChecker(slots, profile, limits)
  const range = { start: '00', end: '40' }
  watch.decided([{ ...range, epoch: 3, forgottenMs: 0, members: [{ id: 'c0', life: 'c0' }] }])
  for (const step of order.split(', '))
    if (step === 'leave') limits.left('40', [leftRange], leftOn)
    else limits.started('80', startedOn)
  limits.foundSilent('80', foundSilent)
  const fault = watch.began({ type: 'view-changed', node: '80', ...range, epoch, members: ['80'], lossy: true })
  expect(fault?.predicate).toBe(isLimit ? undefined : 'V3 nothing given up while enough members live')
  expect([limits.met, watch.wasBegunTwice(range)]).toEqual([Number(isLimit), isLimit])
})
