/** The life of a node as one table: what it is, and what it becomes. Hung is seen from outside only. */

/** `stopped` is final: nothing leads out of it. */
export type MembershipState = 'starting' | 'joining' | 'running' | 'leaving' | 'stopped'

/** What happens to a node. */
export type MemberInput =
  /** First node of a ring, or put into the middle of one with a range of its own. */
  | 'placed'
  /** It has its place on the ring; its range may still be on its way. */
  | 'joined'
  /** It serves its range. */
  | 'serves'
  | 'leaves'
  /** The leave could not be finished. */
  | 'stays'
  | 'stops'

const NEXT: Record<MembershipState, Partial<Record<MemberInput, MembershipState>>> = {
  starting: { placed: 'running', joined: 'joining', stops: 'stopped' },
  joining: { serves: 'running', leaves: 'leaving', stops: 'stopped' },
  running: { serves: 'running', leaves: 'leaving', stops: 'stopped' },
  leaving: { stays: 'running', stops: 'stopped' },
  stopped: { stops: 'stopped' }
}

/** What the node becomes, or null where the input does not fit its state: then nothing changes. */
export function nextState(state: MembershipState, input: MemberInput): MembershipState | null {
  return NEXT[state][input] ?? null
}
