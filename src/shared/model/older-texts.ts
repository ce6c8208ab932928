/**
 * Decodes the texts of 0.9.0 and earlier, whose recordings have no reason codes. Those releases no longer change, so
 * these patterns must not follow a change of today's wording.
 */
import type { Recorded } from './events'
import type { ReasonCode } from './reasons'
import type { NodeView, TaskView } from './types'

const PATTERNS: readonly (readonly [RegExp, ReasonCode])[] = [
  [/^node is starting/, 'starting'],
  [/^ring is restarting/, 'restarting'],
  [/^node cannot join its ring/, 'join-blocked'],
  [/^disk is refusing writes: data folder was deleted or moved/, 'folder-deleted'],
  [/^disk is refusing writes/, 'disk-refusal'],
  [/^token expired: /, 'token-expired'],
  [/^(token|role may not) /, 'credentials'],
  [/^nodes of two releases: /, 'other-release'],
  [/^id does not fit: /, 'id-width'],
  [/^host ended: /, 'host-ended'],
  [/^the ring was /, 'ring-ended']
]

/** The reason code for an error or a problem of an older release. */
const olderReasonCode = (text: string): ReasonCode | undefined => PATTERNS.find(([pattern]) => pattern.test(text))?.[1]

interface Changes {
  readonly nodes?: readonly NodeView[]
  readonly tasks?: readonly TaskView[]
  readonly events?: readonly Recorded[]
}

/** Adds to a state or a batch, in place, what an older release said only in words. */
export function decodeOlderTexts({ nodes = [], tasks = [], events = [] }: Changes): void {
  for (const view of [...nodes, ...tasks]) {
    const reasonCode = view.reasonCode ?? (view.reason === undefined ? undefined : olderReasonCode(view.reason))
    if (reasonCode !== undefined) view.reasonCode = reasonCode
  }
  for (const task of tasks) if (task.kind === undefined && task.title.startsWith('Restore ')) task.kind = 'restore'
  for (const event of events) {
    if (event.type !== 'user' || event.action !== 'clock.decide' || event.method !== undefined) continue
    const [, decision, method] = /^(\w+) (?:the reply to )?(\w+) from /.exec(event.text) ?? []
    if (method !== undefined) Object.assign(event, { isDrop: decision === 'drop', method })
  }
}
