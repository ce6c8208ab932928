/** A node's lifecycle as a transition table. There is no `hung` state: only other nodes can see that a node hangs. */

/** `stopped` is final. */
export type MembershipState = 'starting' | 'joining' | 'running' | 'leaving' | 'stopped'

export type MemberInput =
  /** The node created a ring, or started with precomputed pointers and a range. */
  | 'placed'
  /** The node is on the ring; its records may still be in transit. */
  | 'joined'
  /** The node has started to serve its range. */
  | 'serves'
  | 'leaves'
  /** The leave was aborted. */
  | 'stays'
  | 'stops'

const NEXT: Record<MembershipState, Partial<Record<MemberInput, MembershipState>>> = {
  starting: { placed: 'running', joined: 'joining', stops: 'stopped' },
  joining: { serves: 'running', leaves: 'leaving', stops: 'stopped' },
  running: { serves: 'running', leaves: 'leaving', stops: 'stopped' },
  leaving: { stays: 'running', stops: 'stopped' },
  stopped: { stops: 'stopped' }
}

/** The next state, or null if the input is not allowed in this state. */
export function nextState(state: MembershipState, input: MemberInput): MembershipState | null {
  return NEXT[state][input] ?? null
}
