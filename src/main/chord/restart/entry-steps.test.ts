/** Checks the invariants of entry-steps.ts in every state that its steps reach. */
import { expect, test } from 'vitest'
import type { DiskId } from './disk'
import * as steps from './entry-steps'
import type { EntryState } from './entry-steps'
import { type Folder, FOLDER_STATES } from './roster'

const node = { id: 'ab', address: 'a:1' }
const folder = (disk: string, state: Folder['state'], era: number): Folder => ({
  disk: disk as DiskId,
  node,
  revision: 1,
  era,
  state
})
const OTHER = folder('other', 'holds', 1)
const ENTRIES = [undefined, ...FOLDER_STATES.flatMap((state) => [0, 1].map((era) => folder('own', state, era)))]
const NOT_HOLDING = ENTRIES.filter((entry) => entry?.state !== 'holds')

function reachable(): EntryState[] {
  const states = new Map(ENTRIES.map((own) => steps.started(own, false)).map((state) => [JSON.stringify(state), state]))
  for (const state of states.values())
    for (const next of [
      ...[steps.foundNoRing, steps.decided, steps.listed, steps.entered, steps.withdrew].map((step) => step(state)),
      ...[[], [node]].map((silent) => steps.polled(state, silent)),
      ...[true, false].map((isClosed) => steps.rejected(state, isClosed)),
      ...steps.unsearched(state, [OTHER]).map(({ disk }) => steps.searched(state, disk))
    ])
      states.set(JSON.stringify(next), next)
  return [...states.values()]
}

const STATES = reachable()
const renewal = (state: EntryState, entry: Folder | undefined, hasRecords: boolean) =>
  steps.renewal(state, { entry, address: node.address, hasRecords, hasHandedIn: false, era: 2 })

test('a node that may receive records claims the present era for its folder', () => {
  for (const state of STATES)
    for (const entry of NOT_HOLDING)
      for (const step of [steps.decided, steps.entered]) expect(renewal(step(state), entry, false)).toBe(2)
})

test('only a refusal releases a folder with records, and never one that the ring has had', () => {
  const releasing = STATES.filter((state) => NOT_HOLDING.some((entry) => renewal(state, entry, true) === null))
  expect(new Set(releasing.map(({ stage, wasUnknown }) => `${stage} ${wasUnknown}`))).toEqual(new Set(['refused true']))
  for (const state of releasing) expect(renewal(steps.withdrew(state), undefined, true)).toBeNull()
})

test('a folder that was given up is unlisted, unless its node is on the ring', () => {
  for (const state of STATES.map(steps.listed))
    for (const entry of NOT_HOLDING)
      expect([false, true].map((isOnRing) => steps.sawEntry(state, entry, isOnRing).isUnlisted)).toEqual([true, false])
})

test('a node waits for the start only after a round without silent neighbours, and once it has searched all folders', () => {
  const waiting = STATES.filter((state) => steps.phaseOf(state, 'off-ring', [OTHER]) === 'waiting')
  expect(waiting).not.toEqual([])
  for (const state of waiting) expect(state).toMatchObject({ stage: 'searching', silent: [], searched: ['other'] })
})
