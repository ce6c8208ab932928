/** How each command relates to the current ring. `current-ring.ts` enforces it. */
import type { CommandName } from '../../../shared/api/contract'

/**
 * - `writes`: it waits for a refill, and then ends with the ring. This is the default.
 * - `joins`: the same, but it waits only until the ring has a node to join.
 * - `acts`: it ends with the ring, and never waits, because it may be what a stalled refill needs.
 * - `replaces`: it ends the ring, and refills the next one.
 * - `outlives`: it changes no node, key, fault or load.
 */
export type Role = 'writes' | 'joins' | 'acts' | 'replaces' | 'outlives'

/** The part of a command's name before the dot. */
type Group = CommandName extends infer C ? (C extends `${infer G}.${string}` ? G : never) : never

const LISTED: Record<Exclude<Role, 'writes'>, readonly (CommandName | Group)[]> = {
  joins: ['node.add'],
  acts: ['node', 'fault', 'break', 'lab.start', 'lab.routing', 'ring.attach'],
  replaces: ['snapshot.restore', 'fork.restore', 'lab.reopen', 'lab.reset'],
  outlives: [
    ...(['record', 'events', 'snapshot', 'fork', 'scenario', 'settings', 'share', 'lesson', 'level'] as const),
    ...(['clock', 'held', 'losses', 'task.cancel', 'load.stop', 'lab.state', 'lab.alive'] as const),
    ...(['key.get', 'key.lookup', 'key.list', 'key.history', 'key.follow', 'node.detail', 'node.stake'] as const),
    ...(['fault.list', 'fault.measured', 'fault.ping', 'fault.seed'] as const)
  ]
}

const ROLES = new Map<string, Role>(
  Object.entries(LISTED).flatMap(([role, names]) => names.map((name) => [name, role as Role] as const))
)

/** A command's own entry takes precedence over that of its group. */
export const roleOf = (command: CommandName): Role =>
  ROLES.get(command) ?? ROLES.get(command.slice(0, command.indexOf('.'))) ?? 'writes'
