/** Exit codes of all commands and of the desktop app. docs/reference/command-line.md has the same table. */
export const EXIT = {
  done: 0,
  /** A negative result: a missing key, keys that could not be handed over, a request that failed. */
  failed: 1,
  /** The command line is invalid, its target does not answer, or its output cannot be written. */
  badInput: 2,
  /** `verify` gave up before visiting all states, or `sim` ran fewer seeds than `--min-seeds`. */
  undecided: 2,
  /** `sim` and `verify`: the ring did not heal. */
  unhealed: 3,
  /** `sim` and `verify`: the code under test threw. */
  crashed: 4,
  /** `machines`: this system cannot create the hosts. */
  notHere: 4,
  /** Ctrl+C during a shutdown, or when there is nothing to shut down. */
  interrupted: 130,
  /** The reader of the output has gone: 128 + SIGPIPE, as shells report it. */
  unread: 141
} as const

/** The exit code for each outcome of a simulation or model check. */
export const EXIT_OF = { clean: EXIT.done, safety: EXIT.failed, liveness: EXIT.unhealed, crash: EXIT.crashed } as const
