/** Requests in words. */
import { shortId } from '../../shared/ids'
import type { Hop, LookupView } from '../../shared/model'
import { keyText } from '../../shared/key-text'
import { plural } from '../../shared/util/words'
import { millis } from './format'

/** Nodes that answered along the way, the owner included: what a person sees as hops. */
export const contacts = (lookup: LookupView): number => lookup.path.filter((hop) => hop.ok).length

/**
 * A request that failed asks again and again, from its beginning, until its time is over. What a person sees of it is the way
 * that came farthest before nobody answered, the last such one.
 */
export function farthestPath(lookup: LookupView): LookupView {
  if (lookup.ok || lookup.path.length < 2) return lookup
  const ways: Hop[][] = []
  for (const hop of lookup.path)
    if (hop.from === lookup.origin || ways.length === 0) ways.push([hop])
    else ways.at(-1)?.push(hop)
  const stopped = ways.filter((way) => way.at(-1)?.ok === false)
  const told = stopped.length === 0 ? ways : stopped
  const most = Math.max(...told.map((way) => way.length))
  return { ...lookup, path: told.findLast((way) => way.length === most) ?? [] }
}

/** Result in three parts, so that the node's name can be set apart: "found at", "f360", "3 hops · 0.21 ms". */
export function resultParts(lookup: LookupView): { ok: boolean; head: string; node: string | null; tail: string } {
  const { copies } = lookup
  const kept = copies === undefined ? '' : `${copies.held} of ${plural(copies.of, 'copy', 'copies')} · `
  const cost = `${kept}${plural(contacts(lookup), 'hop')} · ${millis(lookup.tookMs)}`
  const timeouts = lookup.timeouts > 0 ? ` · ${plural(lookup.timeouts, 'timeout')}` : ''
  if (lookup.result === 'not found')
    return {
      ok: false,
      head: `not found: no copy of ${nameOf(lookup)}`,
      node: null,
      tail: `${cost}${timeouts}`
    }
  if (!lookup.ok || lookup.owner === null)
    return { ok: false, head: lookup.result, node: null, tail: `${cost}${timeouts}` }
  const verb = lookup.op === 'lookup' ? 'owned by' : `${lookup.result} at`
  return { ok: true, head: verb, node: shortId(lookup.owner), tail: `${cost}${timeouts}` }
}

/** The result in one line: "found at f360 · 3 hops · 0.21 ms". */
export function resultLine(lookup: LookupView): string {
  const { head, node, tail } = resultParts(lookup)
  return `${node === null ? head : `${head} ${node}`} · ${tail}`
}

/** "Found at f360 in 0.21 ms". */
export function resultSummary(lookup: LookupView): string {
  const { head, node } = resultParts(lookup)
  const what = node === null ? head : `${head} ${node}`
  return `${what.charAt(0).toUpperCase()}${what.slice(1)} in ${millis(lookup.tookMs)}`
}

/** Why this hop was taken: "finger 2^158, the last before the key". `exponent` is set where a finger was taken. */
export function hopReason(hop: Hop): { text: string; exponent: number | null; rest: string } {
  const from = shortId(hop.from)
  const rest = ', the last before the key'
  switch (hop.via) {
    case 'finger':
      return { text: 'finger ', exponent: hop.exponent ?? null, rest }
    case 'successor':
      return { text: `on the successor list of ${from}`, exponent: null, rest }
    case 'predecessor':
      return { text: `predecessor of ${from}`, exponent: null, rest: '' }
    case 'owner':
      return { text: `it owns the key`, exponent: null, rest: '' }
  }
}

/** Why the owner owns it: "Key d90a lies in (c6b2, f360], so f360 owns it." */
export function ownerReason(lookup: LookupView): string {
  if (lookup.owner === null) return `No owner of ${shortId(lookup.target)} was found.`
  const owner = shortId(lookup.owner)
  if (lookup.predecessor === null) return `${owner} owns ${shortId(lookup.target)}.`
  return `Key ${shortId(lookup.target)} lies in (${shortId(lookup.predecessor)}, ${owner}], so ${owner} owns it.`
}

/** "get user:0013", or the id that was looked up. */
export const lookupTitle = (lookup: LookupView): string => `${lookup.op} ${nameOf(lookup)}`

const nameOf = ({ key, target }: LookupView): string => (key === null ? shortId(target) : keyText(key))
