/** Decides which steps of a lesson play in slow motion, and which keys they name. Pure. */
import { MAX_FOLLOWED_KEYS } from '../ring/limits'
import type { Lesson, LessonAct, LessonFrame } from '../formats/lesson'

/** Whether slow motion has a narration for the act. */
function isNarrated(act: LessonAct): boolean {
  if (act.do === 'add') return act.pauseAt === undefined
  if (act.do === 'fault') return act.preset === 'split-brain' || act.preset === 'isolated'
  return ['crash', 'crash-machine', 'leave', 'restart', 'hang', 'resume', 'mend'].includes(act.do)
}

const isWait = (act: LessonAct): boolean => act.do === 'wait' && (act.for === 'ideal' || act.for === 'settled')
const isDisplay = (act: LessonAct): boolean => ['select', 'select-key', 'walkthrough'].includes(act.do)
const isRequest = (act: LessonAct): boolean => ['put', 'get', 'lookup', 'lookup-far', 'try-put'].includes(act.do)

/**
 * The act that a step is about, if it can play in slow motion without changing an answer. A request that does not wait
 * for the repair is meant to race with it, and a key with a TTL would expire meanwhile.
 */
export function watchedAct({ frames }: Lesson, acts: readonly LessonAct[]): LessonAct | undefined {
  const [act, ...others] = acts.filter((one) => !isWait(one) && !isDisplay(one) && !isRequest(one))
  if (act === undefined || others.length > 0 || !isNarrated(act)) return undefined
  const next = acts.slice(acts.indexOf(act) + 1).find((one) => !isDisplay(one))
  const hasTtl = frames.some((frame) => [...frame.before, ...frame.act].some((one) => 'ttlSeconds' in one))
  return hasTtl || (next !== undefined && !isWait(next)) ? undefined : act
}

/** Those of the ring's `keys` that a step's question names. */
export function keysNamedIn({ ask }: LessonFrame, keys: readonly string[]): string[] {
  if (ask === undefined) return []
  const words = ask.ask.split(/\s+/).map((word) => word.replace(/^[“"'`(]+|[”"'`).,:;?!]+$/g, ''))
  const named = 'among' in ask ? ask.among : 'key' in ask ? [ask.key] : keys.filter((key) => words.includes(key))
  return named.slice(0, MAX_FOLLOWED_KEYS)
}
