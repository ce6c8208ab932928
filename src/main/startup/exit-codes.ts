/** What the exit code of every command says, and of the program without one. docs/command-line.md has the same table, in words. */
export const EXIT = {
  done: 0,
  /** The answer is no: a key that is not there, keys that could not be handed over, a ring that did not answer. */
  failed: 1,
  /** The command line cannot be followed: the sentence names the option, the argument or the address. */
  badInput: 2,
  /** `verify` gave up before it had seen all states. */
  undecided: 2,
  /** `sim` and `verify`: the ring did not heal. */
  unhealed: 3,
  /** `sim` and `verify`: the code under test threw. */
  crashed: 4,
  /** `machines`: this system cannot make its hosts. */
  notHere: 4,
  /** A second Ctrl+C, or one where there is nothing to put away. */
  interrupted: 130,
  /** Nobody reads the answer any more, as shells tell it: 128 and the number of SIGPIPE. */
  unread: 141
} as const

/** The code for what a search through runs or states came to. */
export const EXIT_OF = { clean: EXIT.done, safety: EXIT.failed, liveness: EXIT.unhealed, crash: EXIT.crashed } as const
