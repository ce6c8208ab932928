/** Reads Python's tracebacks and warnings from a program's error output. */

export interface Frame {
  readonly file: string
  readonly line: number
  /** Undefined for a syntax error. */
  readonly name: string | undefined
}

export interface Stack {
  /** The outermost first. */
  readonly frames: readonly Frame[]
  /** The exception's line, which a node that the lab stopped lacks. */
  readonly cause: string | undefined
}

const STACK = /^ {2}File "[^"]+", line \d+.*\n(?: .*\n)*(\S.*)?/gm
const FRAME = /^ {2}File "([^"]+)", line (\d+)(?:, in (.*))?/gm
/** The warning is followed by the line at which Python discarded the coroutine. */
const NEVER_AWAITED = /^(.+):(\d+): RuntimeWarning: coroutine '(?:.*\.)?(\w+)' was never awaited(?:\n {2}(.*))?/m

const withLf = (text: string): string => text.replaceAll('\r\n', '\n')

/** The last traceback or syntax error, or the stack of a node that the lab stopped; null if there is none. */
export function lastStack(stderr: string): Stack | null {
  const [text, cause] = [...withLf(stderr).matchAll(STACK)].at(-1) ?? []
  if (text === undefined) return null
  const frames = [...text.matchAll(FRAME)].map(([, file = '', line, name]) => ({ file, line: Number(line), name }))
  return { frames, cause }
}

/** The function of the first call that was never awaited, with the place if Python's warning names that of the call. */
export function neverAwaited(stderr: string): { name: string; place: Omit<Frame, 'name'> | null } | null {
  const [, file = '', line, name, source = ''] = NEVER_AWAITED.exec(withLf(stderr)) ?? []
  if (name === undefined) return null
  return { name, place: source.includes(`${name}(`) ? { file, line: Number(line) } : null }
}
