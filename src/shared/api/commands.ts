/** What each command of the contract is for, and how the lab and its front ends treat it. */
import type { CommandTraits } from './command-traits'
import type { CommandName } from './contract'
import {
  type Effect,
  type EffectRing,
  effectOfAdd,
  effectOfClear,
  effectOfFaults,
  effectOfOrder,
  effectOfPreset
} from './slow-motion-effects'

export const COMMAND_TABLE = {
  'lab.state': { summary: 'Returns the state of the whole lab', role: 'outlives', reply: 'large', duringStart: true },
  'lab.alive': { summary: 'Replies at once, as a heartbeat', role: 'outlives', duringStart: true, forViewers: true },
  'lab.start': {
    summary: 'Starts nodes, and inserts sample keys',
    role: 'acts',
    slowMotion: 'bulk',
    recorded: 'bulk',
    afterOpening: true
  },
  'lab.reopen': {
    summary: 'Starts the saved ring, or brings back the ring that was set aside',
    role: 'replaces',
    slowMotion: 'ends',
    recorded: 'none',
    afterOpening: true
  },
  'lab.reset': {
    summary: 'Deletes the ring with its data, or sets it aside',
    role: 'replaces',
    slowMotion: 'ends',
    recorded: 'none',
    duringStart: true
  },
  'lab.routing': {
    summary: 'Sets how the nodes route and stabilize',
    role: 'acts',
    slowMotion: 'watched',
    recorded: 'steps',
    notForPrograms: true
  },

  'node.add': {
    summary: 'Adds one node',
    role: 'joins',
    slowMotion: effectOfAdd,
    recorded: 'steps',
    afterOpening: true
  },
  'node.addMany': {
    summary: 'Adds several nodes or machines',
    role: 'acts',
    slowMotion: 'bulk',
    recorded: 'steps',
    afterOpening: true
  },
  'node.crash': { summary: 'Stops a node without warning', role: 'acts', slowMotion: 'starts', recorded: 'steps' },
  'node.leave': {
    summary: 'Lets a node hand off its keys and leave',
    role: 'acts',
    slowMotion: 'starts',
    recorded: 'steps',
    notForPrograms: true
  },
  'node.restart': { summary: 'Starts a node that is down', role: 'acts', slowMotion: 'starts', recorded: 'steps' },
  'node.hang': { summary: 'Makes a node stop answering', role: 'acts', slowMotion: 'starts', recorded: 'steps' },
  'node.resume': { summary: 'Lets a hung node answer again', role: 'acts', slowMotion: 'starts', recorded: 'steps' },
  'node.declareGone': {
    summary: 'Declares a silent node, or the awaited data folder of a stopped one, gone for good',
    role: 'acts',
    slowMotion: 'watched',
    recorded: 'steps',
    notForPrograms: true
  },
  'node.forget': {
    summary: 'Removes a node that is down from the list',
    role: 'acts',
    slowMotion: 'none',
    recorded: 'steps'
  },
  'node.forgetAll': {
    summary: 'Removes all nodes that are down from the list',
    role: 'acts',
    slowMotion: 'none',
    recorded: 'steps'
  },
  'node.detail': { summary: 'Returns the details of one node', role: 'outlives', reply: 'large', forViewers: true },
  'node.order': {
    summary: 'Sends a command to a service of a node, such as Raft',
    role: 'acts',
    slowMotion: effectOfOrder,
    recorded: 'steps',
    notForPrograms: true
  },
  'node.bulk': {
    summary: 'Applies one action to several nodes at once',
    role: 'acts',
    slowMotion: 'starts',
    recorded: 'steps'
  },
  'node.stake': { summary: 'Counts the keys that an action on nodes would put at risk', role: 'outlives' },

  'key.put': {
    summary: 'Stores a value under a key',
    role: 'waits',
    slowMotion: 'watched',
    recorded: 'key',
    onUserKeys: true
  },
  'key.get': {
    summary: 'Reads the value of a key',
    role: 'waits',
    slowMotion: 'watched',
    onUserKeys: true,
    recorded: 'none'
  },
  'key.delete': {
    summary: 'Deletes a key',
    role: 'waits',
    slowMotion: 'watched',
    recorded: 'key',
    notForPrograms: true,
    onUserKeys: true
  },
  'key.lookup': {
    summary: 'Finds the owner of a key or an id',
    role: 'outlives',
    slowMotion: 'watched',
    onUserKeys: true
  },
  'key.follow': { summary: 'Marks keys on the ring in every window', role: 'outlives', onUserKeys: true },
  'key.list': {
    summary: 'Returns a page of keys',
    role: 'outlives',
    reply: 'large',
    forViewers: true,
    onUserKeys: true
  },
  'key.history': {
    summary: 'Returns the replicas, value and latest changes of a key',
    role: 'outlives',
    forViewers: true,
    onUserKeys: true
  },
  'key.generate': {
    summary: 'Inserts generated keys, as a task',
    role: 'waits',
    slowMotion: 'bulk',
    recorded: 'bulk',
    onUserKeys: true
  },
  'key.import': {
    summary: 'Inserts the entries of a JSON or CSV text, as a task',
    role: 'waits',
    slowMotion: 'bulk',
    recorded: 'bulk',
    takesFile: true,
    onUserKeys: true
  },
  'key.stake': {
    summary: 'Counts the keys that an import would overwrite',
    role: 'waits',
    slowMotion: 'none',
    recorded: 'none',
    takesFile: true,
    onUserKeys: true
  },

  'losses.list': { summary: 'Returns a page of the lost keys', role: 'outlives', forViewers: true },
  'losses.acknowledge': { summary: 'Marks the losses so far as seen', role: 'outlives' },

  'task.cancel': { summary: 'Cancels a running task', role: 'outlives' },

  'clock.set': { summary: 'Sets the rate of maintenance, or pauses it', role: 'outlives', recorded: 'steps' },
  'clock.step': { summary: 'Runs one round of maintenance on every node', role: 'outlives', recorded: 'steps' },
  'clock.slow': { summary: 'Begins or changes slow motion', role: 'outlives', recorded: 'steps' },
  'clock.next': { summary: 'Runs slow motion until the next change', role: 'outlives' },
  'clock.decide': { summary: 'Drops or delivers a message in flight', role: 'outlives', recorded: 'steps' },

  'fault.set': { summary: 'Sets a group of faults', role: 'acts', slowMotion: effectOfFaults, recorded: 'steps' },
  'fault.preset': {
    summary: 'Sets a common fault by its name',
    role: 'acts',
    slowMotion: effectOfPreset,
    recorded: 'steps'
  },
  'fault.clear': { summary: 'Clears some faults, or all', role: 'acts', slowMotion: effectOfClear, recorded: 'steps' },
  'fault.list': { summary: 'Lists the faults', role: 'outlives' },
  'fault.seed': { summary: 'Sets the seed of random faults', role: 'outlives', recorded: 'steps' },
  'fault.measured': {
    summary: 'Returns the measured round-trip times and losses of links',
    role: 'outlives',
    forViewers: true
  },
  'fault.ping': {
    summary: 'Pings one node from another',
    role: 'outlives',
    slowMotion: 'watched',
    notForPrograms: true
  },

  'held.list': { summary: 'Lists the held messages and the breakpoints', role: 'outlives' },
  'held.decide': {
    summary: 'Delivers, drops, duplicates or delays held messages',
    role: 'outlives',
    slowMotion: 'watched',
    recorded: 'steps'
  },

  'break.set': { summary: 'Sets a breakpoint', role: 'acts', slowMotion: 'none', recorded: 'steps' },
  'break.clear': { summary: 'Clears one breakpoint, or all', role: 'acts', slowMotion: 'none', recorded: 'none' },

  'scenario.list': { summary: 'Lists the bundled scenarios', role: 'outlives', afterOpening: true },
  'scenario.check': { summary: 'Lists the errors in the text of a scenario', role: 'outlives', afterOpening: true },
  'scenario.run': {
    summary: 'Starts a scenario on a temporary ring',
    role: 'outlives',
    slowMotion: 'ends',
    notForPrograms: true,
    afterOpening: true
  },
  'scenario.next': { summary: 'Continues a guided scenario', role: 'outlives', afterOpening: true },
  'scenario.stop': { summary: 'Stops the running scenario', role: 'outlives', afterOpening: true },
  'scenario.record': {
    summary: 'Starts recording actions, or returns them as a scenario',
    role: 'outlives',
    afterOpening: true
  },

  'ring.attach': {
    summary: 'Shows a ring that other processes run',
    role: 'acts',
    slowMotion: 'ends',
    recorded: 'none',
    notForPrograms: true
  },

  'load.start': { summary: 'Starts a load', role: 'waits', slowMotion: 'bulk', recorded: 'steps' },
  'load.stop': { summary: 'Stops the load, and checks its histories', role: 'outlives' },

  'settings.get': { summary: 'Returns the saved settings', role: 'outlives' },
  'settings.set': { summary: 'Changes and saves settings', role: 'outlives', slowMotion: 'watched', recorded: 'steps' },
  'settings.reset': {
    summary: 'Restores the default settings, except keepData',
    role: 'outlives',
    slowMotion: 'watched',
    recorded: 'steps'
  },

  'snapshot.export': { summary: 'Returns the ring as a snapshot', role: 'outlives', reply: 'large', returnsFile: true },
  'snapshot.written': { summary: 'Reports that an exported snapshot is in its file', role: 'outlives' },
  'snapshot.read': {
    summary: 'Checks a snapshot, and opens its recording',
    role: 'outlives',
    reply: 'large',
    returnsFile: true,
    takesFile: true
  },
  'snapshot.restore': {
    summary: 'Replaces the ring with that of a snapshot',
    role: 'replaces',
    slowMotion: 'ends',
    recorded: 'none',
    takesFile: true,
    notForPrograms: true,
    afterOpening: true
  },

  'record.info': { summary: 'Returns the span, detail and size of a recording', role: 'outlives', forViewers: true },
  'record.tape': {
    summary: 'Returns the activity per second, and the latest events',
    role: 'outlives',
    forViewers: true
  },
  'record.requests': {
    summary: 'Returns the latest requests with their results',
    role: 'outlives',
    reply: 'large',
    forViewers: true
  },
  'record.kept': { summary: 'Lists the saved recordings of earlier runs', role: 'outlives' },
  'record.open': { summary: 'Opens a saved recording', role: 'outlives', reply: 'slow', returnsFile: true },
  'record.moment': { summary: 'Returns the state at a past moment', role: 'outlives', reply: 'slow', forViewers: true },
  'record.batches': {
    summary: 'Returns the changes during a span of time',
    role: 'outlives',
    reply: 'slow',
    forViewers: true
  },
  'record.trace': { summary: 'Returns the calls and events of a trace', role: 'outlives', forViewers: true },
  'record.lookup': { summary: 'Finds a lookup by its number', role: 'outlives', forViewers: true },
  'record.history': {
    summary: 'Returns what happened to a node, or around a call',
    role: 'outlives',
    forViewers: true
  },
  'record.export': { summary: 'Exports a span of a recording', role: 'outlives', reply: 'slow', returnsFile: true },
  'record.compare': { summary: 'Lists the differences between two recordings', role: 'outlives' },

  'fork.run': {
    summary: 'Continues a past moment in the simulator, with and without a change',
    role: 'outlives',
    notForPrograms: true
  },
  'fork.restore': {
    summary: 'Replaces the ring with that of a past moment',
    role: 'replaces',
    slowMotion: 'ends',
    recorded: 'none',
    notForPrograms: true
  },

  'lesson.list': { summary: 'Lists the bundled lessons', role: 'outlives' },
  'lesson.read': { summary: 'Parses the text of a lesson', role: 'outlives' },

  'level.list': { summary: 'Lists the levels of a student’s program, with their results', role: 'outlives' },
  'level.run': { summary: 'Plays one level', role: 'outlives' },
  'level.recording': { summary: 'Returns the recording of a failed level', role: 'outlives' },
  'level.stderr': { summary: 'Returns the end of a node’s standard error', role: 'outlives' },

  'share.status': { summary: 'Returns the state of sharing', role: 'outlives' },
  'share.start': { summary: 'Starts sharing the ring with viewers', role: 'outlives' },
  'share.set': { summary: 'Sets whether viewers see values', role: 'outlives' },
  'share.stop': { summary: 'Stops sharing', role: 'outlives' },

  'events.page': { summary: 'Returns a page of recorded events', role: 'outlives', reply: 'large', forViewers: true }
} as const satisfies { [C in CommandName]: CommandTraits<C> }

/** The commands that *Record my actions* turns into `how`. */
export type RecordedAs<How> = {
  [C in CommandName]: (typeof COMMAND_TABLE)[C] extends { recorded: How } ? C : never
}[CommandName]

type AnyTraits = { [C in CommandName]: CommandTraits<C> }[CommandName]

export const traitsOf = (command: CommandName): AnyTraits => COMMAND_TABLE[command]

/** The names of the commands that pass `test`. */
export const commandsWhere = (test: (traits: AnyTraits) => boolean | undefined): ReadonlySet<string> =>
  new Set(Object.entries(COMMAND_TABLE).flatMap(([name, traits]) => (test(traits) === true ? name : [])))

/** What a command does to slow motion. `request` must be a valid request of `command`. */
export function effectOf(command: CommandName, request: object, ring: EffectRing): Effect {
  const { slowMotion = 'none' } = traitsOf(command)
  return typeof slowMotion === 'function' ? slowMotion(request as never, ring) : slowMotion
}
