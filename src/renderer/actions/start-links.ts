/** Links that start something instead of showing it: `lesson/ID` and `ring/paper`. They work in any lab. */

export type StartTarget = { kind: 'lesson'; id: string } | { kind: 'ring' }

const PAPER_RING_PATH = 'ring/paper'

/** The path of the link to a target. */
export const startPath = (target: StartTarget): string =>
  target.kind === 'lesson' ? `lesson/${target.id}` : PAPER_RING_PATH

/** Parses the path of a link; null if it starts nothing. */
export function parseStartPath(path: string): StartTarget | null {
  if (path === PAPER_RING_PATH) return { kind: 'ring' }
  const [, id] = /^lesson\/([\w-]{1,80})$/.exec(path) ?? []
  return id === undefined ? null : { kind: 'lesson', id }
}
