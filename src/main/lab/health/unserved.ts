/** Why requests keep failing in a lab's ring: ranges that wait for silent nodes, and live nodes with a problem. */
import { type Id, inArc, nodeLabel } from '../../../shared/ring/ids'
import type { HealthView, NodeRef, NodeView, RangeWait } from '../../../shared/model/types'
import { headlineOf } from '../../../shared/wording/node-problems'
import { awaitedNodes, silentIn } from '../../../shared/model/range-waits'
import { waitingRanges, waitsText } from '../../../shared/wording/range-waits'
import { capitalized, plural } from '../../../shared/util/words'
import type { Summary } from './summary'

type Condition = Summary & Pick<HealthView, 'level' | 'unserved'>

/** A node that is cut off also waits for ranges that the other side serves. Those are left out. */
export function unservedRanges(live: readonly NodeView[]): RangeWait[] {
  const waits = live.flatMap((node) => node.waits ?? [])
  if (waits.length === 0) return []
  const served = live.flatMap(({ id, servedFrom, views }) => {
    if (views !== undefined) return views.filter(({ state }) => state === 'serving')
    return servedFrom === null ? [] : [{ start: servedFrom, end: id }]
  })
  return waits.filter((wait) => !served.some(({ start, end }) => inArc(start, wait.end, end)))
}

/** The silent nodes that `waits` name, and those that may hold up a range later. The lab knows that a live node is not lost. */
export function silentNodes(live: readonly NodeView[], waits: readonly RangeWait[]): NodeRef[] {
  const reported = live.flatMap((node) => node.silent ?? [])
  const liveIds = new Set(reported.length === 0 ? [] : live.map(({ id }) => id))
  const all = [...silentIn(waits), ...reported.filter(({ id }) => !liveIds.has(id))]
  return [...new Map(all.map((node) => [node.id, node])).values()]
}

/** Mentions silent nodes in a summary that would otherwise say that all is well. */
export function withSilent(condition: Condition, silent: readonly NodeRef[]): Condition {
  if (silent.length === 0 || condition.level !== 'ideal' || condition.unserved !== undefined) return condition
  const end = ` · ${silent.length} silent`
  return { ...condition, sentence: condition.sentence + end, short: condition.short + end }
}

/** Adds the waits to a summary. They replace one that would say "ideal", or report a join that cannot finish. */
export function withWaits(condition: Condition, waits: readonly RangeWait[]): Condition {
  if (waits.length === 0) return condition
  const unserved = waitsText(waits, 'lab')
  if (condition.level === 'healing' || condition.level === 'lost') return { ...condition, unserved }
  const nodes = awaitedNodes(waits)
  const awaited = nodes.length === 1 ? nodes.map(({ id }) => nodeLabel(id)).join() : plural(nodes.length, 'node')
  const short = `${plural(waitingRanges(waits).length, 'range')} not served`
  return { ...condition, sentence: `${short} · waiting for ${awaited}`, short, unserved }
}

/** The condition of an empty lab whose ring did not start. */
export function failedStart(message: string): Condition {
  const unserved = `${capitalized(message)}. Once the cause is gone, press Try again or restart the lab.`
  return { level: 'none', sentence: 'The ring did not start', short: 'Not started', unserved }
}

/** Whether the node has noticed that its folder is gone. */
export const hasLostFolder = ({ reasonCode }: NodeView): boolean => reasonCode === 'folder-deleted'

/** Adds the first problem of a live node to a summary, in the same way as the waits. */
export function withProblems(
  condition: Condition,
  live: readonly NodeView[],
  restartable: readonly Id[] = []
): Condition {
  const problems = live.flatMap(({ id, reason, reasonCode }) =>
    reason === undefined ? [] : { id, reason, reasonCode, headline: headlineOf(reason) }
  )
  const first = problems.find(({ reasonCode }) => reasonCode === 'token-expired') ?? problems[0]
  if (first === undefined) return condition
  const label = nodeLabel(first.id)
  const advice = `. Running nodes with intact folders hold all its keys, so you can also crash ${label} and restart it.`
  const text = `At ${label}, ${first.reason}${restartable.includes(first.id) ? advice : ''}`
  const unserved = condition.unserved === undefined ? text : `${condition.unserved} ${text}`
  const isUnsettled = condition.unserved !== undefined || condition.level === 'healing' || condition.level === 'lost'
  // After an expiry the lab's views no longer change, so it cannot tell whether the ring is healing.
  if (isUnsettled && first.reasonCode !== 'token-expired') return { ...condition, unserved }
  const short = capitalized(first.headline)
  const reporters = problems.filter(({ headline }) => headline === first.headline).length
  return {
    ...condition,
    sentence: `${short} · reported by ${reporters} of ${plural(live.length, 'node')}`,
    short,
    unserved
  }
}
