/** Formats a step of a program: its messages, and the node's state before and after. Pure. */
import type { LevelFailure, ProgramState, ProgramStep } from '../../../shared/programs/level-result'

/** Adds a space after each comma and colon outside strings, so that lines break there. The JSON may be truncated. */
export const spacedJson = (json: string): string =>
  json.replaceAll(/"(?:[^"\\]|\\.)*"?|[,:]/g, (token) => (token.startsWith('"') ? token : `${token} `))

export interface StateRow {
  name: string
  before: string
  /** Null if the node did not finish the step. */
  after: string | null
  /** Set on the row of the wrong pointer: the right value. */
  expected?: string
}

/** The neighbours, the fingers that changed, and the number of keys if the node reports it. */
export function stateRows({ before, after }: ProgramStep, pointer?: LevelFailure['pointer']): StateRow[] {
  const row = (name: string, of: (state: ProgramState) => string, isWrong = false): StateRow => ({
    name,
    before: of(before),
    after: after === null ? null : of(after),
    ...(isWrong && pointer !== undefined ? { expected: pointer.expected } : {})
  })
  const is = (kind: string, value: string | null | undefined): boolean =>
    after !== null && pointer?.kind === kind && pointer.actual === (value ?? null)
  const fingers = (after?.fingers ?? []).flatMap((finger, i) =>
    finger === (before.fingers[i] ?? null)
      ? []
      : [row(`finger ${i}`, (state) => state.fingers[i] ?? 'null', is('finger', finger))]
  )
  return [
    row('predecessor', ({ predecessor }) => predecessor ?? 'null', is('predecessor', after?.predecessor)),
    row('successors', ({ successors }) => successors.join(' ') || '[]', is('successor', after?.successors[0])),
    ...fingers,
    ...((before.keys ?? after?.keys ?? null) === null ? [] : [row('keys', ({ keys }) => String(keys ?? '–'))])
  ]
}
