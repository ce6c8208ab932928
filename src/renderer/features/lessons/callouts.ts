/** The first-run checklist: its three items and the events that complete them. Pure. */
import type { Recorded } from '../../../shared/model/events'

export const THINGS = ['add', 'get', 'crash'] as const
type Thing = (typeof THINGS)[number]

/** The preference value when all items are done: one bit per item. */
export const ALL_DONE = (1 << THINGS.length) - 1

/** Whether an item is done. */
export const isDone = (done: number, thing: Thing): boolean => (done & bitOf(thing)) !== 0

/** `done` with one more item. */
const withThing = (done: number, thing: Thing): number => done | bitOf(thing)

const bitOf = (thing: Thing): number => 1 << THINGS.indexOf(thing)

/** `done` with the items that these events complete. */
export const afterEvents = (done: number, events: readonly Recorded[]): number =>
  events.reduce((bits, event) => {
    if (event.type === 'lookup' && event.lookup.op === 'get') return withThing(bits, 'get')
    if (event.type === 'user' && event.action === 'node.add') return withThing(bits, 'add')
    return event.type === 'user' && event.action === 'node.crash' ? withThing(bits, 'crash') : bits
  }, done)
