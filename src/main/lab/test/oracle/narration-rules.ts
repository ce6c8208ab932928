/** The rules that the caption and the close-up of a narration must meet. Every reason that a caption gives is checked too. */
import type { FlightView } from '../../../../shared/model/schemas/slow-motion'
import type { CloseUp } from '../../../../shared/narration/close-up-types'
import { plainName } from '../../../../shared/narration/names'
import { type Id, inArc, keyLabel, nodeLabel } from '../../../../shared/ring/ids'
import { holds, type Key, type Range, sameSet, type Truth } from './truth'
import { isDrop } from '../../../../shared/model/user-actions'

/** What a caption refers to without naming it. */
export interface Context extends Range {
  /** The node that "it" means. */
  readonly actor: Id
  readonly columns: readonly Id[]
  /** Whether the clock runs faster than the chosen speed, or is about to. */
  readonly isFast: boolean
  /** The node that the narrated action happened to; null for a partition or its healing. */
  readonly cause: Id | null
  /** In a replay, the event of the action. The node may have acted again since. */
  readonly causeSeq?: number
}

/** The "(7 of 21)" with which a sentence says that it counts a part of a node's keys. */
const PART = / \((\d+) of (\d+)(?: keys?)?\)/
/** These count all keys of the node, whichever of them the close-up follows. */
const OF_WHOLE = /^It first hands over (?!its copy)|^It will take over /

/** Whether a sentence that counts stored keys counts all those of their node, or says which part of them. */
export function isWholeOrPart(statement: string, context: Context, truth: Truth): boolean {
  const [, part, of] = PART.exec(statement) ?? []
  if (part === undefined && !/\d other key|the (\d+ keys|key\b)|has no keys/i.test(statement)) return true
  const { length } = truth.stored(context)
  const whole = truth.keysOfNode(context.subject, context.cause, context.causeSeq)?.length ?? length
  return part === undefined ? whole <= length : Number(part) === length && Number(of) === whole
}

/** Whether the keys that a sentence names and counts are exactly these. */
export function means(statement: string, keys: readonly Key[], truth: Truth): boolean {
  const words = ` ${statement.replace(/[,.]/g, ' ')} `
  const named = [...truth.keys.values()].filter((key) => words.includes(` ${key.key} `))
  const [, others] = /(\d+) other key/.exec(statement) ?? /the (\d+) keys/i.exec(statement) ?? []
  if (others === undefined && named.length === 0) return !/the key\b/i.test(statement) || keys.length === 1
  return named.every((key) => keys.includes(key)) && named.length + Number(others ?? 0) === keys.length
}

/** The keys of a range that were lost since each of the actions that lost some. */
function lossesIn(truth: Truth, range: Range): Key[][] {
  const lost = truth.lost(range)
  return [...new Set(lost.map(({ lostSeq }) => lostSeq))].map((seq) => lost.filter(({ lostSeq }) => lostSeq >= seq))
}

export function isTrueOfRange(statement: string, context: Context, truth: Truth): boolean {
  const { actor, subject, start } = context
  const { named, numbers } = truth.read(statement, context.columns)
  const [a = '', b = '', c = ''] = named
  const { isLive, is, hasMajority, sideOf } = truth
  const stored = truth.stored(context)
  const losses = lossesIn(truth, context)
  const [, lead, inAll, included] = /^(.*?)(\d+) keys are lost, including (.*?)(?: shown)?\.$/.exec(statement) ?? []
  if (inAll !== undefined)
    return (
      truth.actions.some((seq) => truth.lostWritesSince(seq) === Number(inAll)) &&
      losses.some(({ length }) => length < Number(inAll)) &&
      isTrueOfRange(`${lead}${included} are lost.`, context, truth)
    )
  if (/is outside the range|are outside the range/.test(statement)) return isOutside(statement, a, context, truth)
  const isOfLoss = /(are|is) lost\.$/.test(statement) && !statement.includes('“') && !statement.includes('message')
  const whole = () => truth.keysOfNode(subject, context.cause, context.causeSeq) ?? stored
  const groups = isOfLoss ? losses : [OF_WHOLE.test(statement) ? whole() : stored]
  if (!groups.some((keys) => means(statement, keys, truth))) return false
  const shown = / \((\d+) shown\)/.exec(statement)?.[1]
  if (shown !== undefined && Number(shown) !== stored.length) return false
  if (!isOfLoss && !OF_WHOLE.test(statement) && !isWholeOrPart(statement, context, truth)) return false

  const sent = (from: Id, to: Id | null, fits: (flight: FlightView) => boolean) =>
    truth.flights.some((one) => one.from === from && one.to === (to ?? one.to) && fits(one))
  const called = (method: string, to: Id | null = b) => sent(a, to, (one) => one.method === method)
  const pushed = (fits: (keys: number) => boolean) =>
    stored.some(({ holders }) => holders.has(a)) && sent(a, b, ({ method, keys }) => method === 'push' && fits(keys))
  /** A range that consists of several views takes one push for each. */
  const hasPushedInParts = () =>
    stored.length > 0 &&
    stored.every(
      ({ id, holders, sinceSeq }) =>
        holders.has(b) &&
        truth.had(
          'transfer',
          (e) => e.from === a && e.to === b && inArc(e.start, id, e.end) && e.seq < sinceSeq.get(b)!
        )
    )
  const hasAll = (id: Id) => stored.every(({ holders }) => holders.has(id))
  const survivors = stored.length === 0 ? [] : truth.live.filter(hasAll)
  const kind = statement.includes('successor') ? 'successor' : 'predecessor'
  const points = (node: Id, target: Id, pointer: typeof kind = kind) => truth.pointer(node, pointer) === target
  const views = truth.viewsAt(subject)
  const members = truth.membersAt(subject)
  const [owner = ''] = members
  const ownsAll = (id: Id) => owner === id && stored.every((key) => truth.membersAt(key.id)[0] === id)
  const isServed = 2 * truth.reachable(owner, members).length > members.length && isLive(owner)
  // With one copy, a view has two members only during a hand-over, and the new owner says when it serves.
  const servedFrom = truth.all('served-changed', ({ node }) => node === owner).at(-1)?.after ?? null
  const isTakingOver = truth.replicas === 1 && isLive(owner) && servedFrom !== null && inArc(servedFrom, subject, owner)
  // The views that the present owner got, or kept, without a majority of the view before.
  const waived = views.filter(
    (_, i) => i > 0 && !hasMajority(views[i - 1]!.members) && views.slice(i).every((one) => one.members[0] === owner)
  )
  const lastAction = truth.actions.at(-1) ?? 0
  // A put that is still on its way reaches the members after the action.
  const hadCopyBefore = (id: Id) =>
    stored.some(({ holders, sinceSeq }) => {
      const seq = sinceSeq.get(id) ?? 0
      return (
        holders.has(id) &&
        (seq < lastAction ||
          views
            .filter((view) => view.seq < seq)
            .at(-1)!
            .members.includes(id))
      )
    })
  const isNoneLost = () =>
    truth.lost(context).every(({ lostSeq }) => lostSeq < lastAction) && truth.lostWritesSince(lastAction) === 0
  const lostWrites = () => truth.actions.map((seq) => truth.lostWritesSince(seq))
  const isVoting = () => sent(actor, null, ({ method }) => method === 'prepare' || method === 'accept')
  const isDead = is('crashed', 'left', 'failed')
  const isUnreachable = (id: Id) => !isLive(id) || sideOf(id) !== sideOf(actor)
  const lostCall = (from: Id, to: Id | null) => sent(from, to, ({ isLost }) => isLost === true)
  const dropped = (nodes: Id[]) => truth.had('user', (e) => isDrop(e) && nodes.every((id) => e.nodes.includes(id)))
  const timedOut = (from: Id, to: Id | null) =>
    truth.had('rpc', (e) => e.from === from && e.to === (to ?? e.to) && e.error === 'timeout')
  const changed = (node: Id, causes: string[]) =>
    truth.had('successors-changed', (e) => e.node === node && causes.includes(e.cause))
  const lastList = () =>
    truth.all('successors-changed', (e) => e.node === actor && e.before[0] !== e.after[0]).at(-1)?.before ?? []
  const closerTo = (id: Id) => truth.live.filter((one) => one !== id && inArc(start, one, id) && id !== subject)
  const isNext = (id: Id) => id === subject || (!isLive(subject) && closerTo(id).length === 0)
  const machinesBefore = (id: Id) =>
    new Set(truth.reachable(id, closerTo(id)).map((one) => truth.nodes.get(one)!.machine ?? one)).size

  const areAllStopped = (state: 'crashed' | 'hung') => {
    const { nodes } = truth.lastCommand(state)
    // A crash that has been repaired is over.
    const isCurrent = (id: Id) => is(state)(id) && (nodes.includes(id) || id === actor || !truth.replaced.includes(id))
    if (named.length > 0) return named.every(isCurrent) && nodes.every((id) => named.includes(id))
    const countSince = (seq: number) =>
      new Set(truth.all('node-state', (e) => e.seq >= seq && is(state)(e.node)).map(({ node }) => node)).size
    return numbers[0]! >= nodes.length && truth.actions.some((seq) => countSince(seq) === numbers[0])
  }

  const viewsSinceAction = views.filter((_, i) => (views[i + 1]?.seq ?? Infinity) > lastAction)
  if (statement.includes(' still owns ') && viewsSinceAction.some((view) => view.members[0] !== a)) return false

  return holds(statement.replace(PART, ''), [
    [/^The holders vote on (who owns|which nodes hold) the range/, () => isVoting() && hasMajority(members)],
    [/^A majority must agree, so it never has two owners\.$/, () => isVoting() && hasMajority(members)],
    [/^The holders try to vote, but no side has a majority of them\.$/, () => isVoting() && !hasMajority(members)],
    [/^That is no majority\.$|^No side has a majority of the copies of/, () => !hasMajority(members)],
    [
      /^By default that takes a majority of the \d+ holders, and no majority can be reached\.$/,
      () => numbers[0] === members.length && !hasMajority(members)
    ],
    [/holders, only .* can vote\.$/, () => numbers[0] === members.length && sameSet(named, members.filter(isLive))],
    [/may still be alive, so the range must wait\.$/, () => named.every(is('hung')) && !hasMajority(members)],
    [/^The range can go on without one once .* proven dead\.$/, () => sameSet(named, members.filter(isDead))],
    [/proven dead(, so (it|they) cannot choose another owner)?\.$/, () => named.every(isDead) && waived.length > 0],
    [/ owns .*, without a majority\.$/, () => ownsAll(a) && waived.length > 0],
    [
      /^By default, .* cannot serve the range without a majority\.$/,
      () => named.every((id) => hasAll(id) && 2 * truth.reachable(id, members).length <= members.length)
    ],
    [/^The risk is a write that only (it|they) had\.$/, () => waived.some(({ lossy }) => lossy)],
    [/^\w+ joins\.$/, () => is('starting', 'joining')(a)],
    [/^Its place is among the holders of/, () => machinesBefore(actor) < truth.replicas],
    [/ ha(s|ve) crashed\.$/, () => areAllStopped('crashed')],
    [/^\w+ (has joined|is running)\.$/, () => is('running')(a)],
    [/^\w+ could not join\.$/, () => is('failed')(a)],
    [/^\w+ has left\.$/, () => is('left')(a)],
    [/ calls \w+, but \w+ hangs\.$/, () => lostCall(a, b) && b === c && is('hung')(c)],
    [/ calls \w+, but the message is lost at the cut\.$/, () => lostCall(a, b) && sideOf(a) !== sideOf(b)],
    [/ calls \w+, but the message is lost\.$/, () => lostCall(a, b)],
    [/^\w+ waits for a reply\.$/, () => !isDead(a) && lostCall(a, null)],
    [/^\w+ cannot know that, and waits for a reply\.$/, () => dropped([a])],
    [/ hangs?\.$/, () => areAllStopped('hung')],
    [/^\w+ is about to leave\.$/, () => is('leaving')(a)],
    [
      /^\w+ stays until its copies of other ranges are replaced too\.$/,
      () => is('leaving')(a) && truth.views.some(({ end }) => truth.membersAt(end).indexOf(a) > 0)
    ],
    [/^No other node can take its keys\.$/, () => truth.live.every((id) => id === actor)],
    [/^It first hands over its copy of/, () => hasAll(actor) && members.indexOf(actor) > 0],
    [/^It first hands over/, () => hasAll(actor) && owner === actor && truth.live.length > 1],
    [
      /^\w+ answers again\.$/,
      () => isLive(a) && truth.all('node-state', (e) => e.node === a).at(-1)?.before === 'hung'
    ],
    [/^The network is partitioned\.$/, () => truth.sides.length > 0],
    [/^The partition has healed\.$/, () => truth.sides.length === 0 && truth.cuts.size === 0],
    [
      / still ha(s|ve) a copy on disk\.$/,
      () =>
        truth.hasDisks &&
        named.every(isDead) &&
        losses.some((keys) => keys.every(({ crashed }) => named.every((id) => crashed.has(id))))
    ],
    [
      / still ha(s|ve) /,
      () => named.every((id) => survivors.includes(id)) && survivors.length === named.length + moreIn(statement)
    ],
    [/^\w+ now has a copy\.$/, () => survivors.includes(a)],
    [
      /^\w+ is skipped: it is on the machine of \w+\.$/,
      () => truth.nodes.get(a)!.machine === truth.nodes.get(b)!.machine && !hasAll(a)
    ],
    [
      /(are|is) on [\w, ]+\.$/,
      () =>
        named.length > 0 &&
        [survivors, survivors.filter((id) => members.includes(id))].some((nodes) => sameSet(named, nodes))
    ],
    [
      /(a majority of the \d copies|the only copy), so (by default )?only that side can serve/,
      () => named.every(hasAll) && 2 * truth.reachable(a, members).length > members.length
    ],
    [
      /^The spare cop(y|ies) on .* will be deleted\.$/,
      () => named.every((id) => hasAll(id) && !members.includes(id)) && members.every(isLive)
    ],
    [
      /^The cop(y|ies) on .* (is|are) spare\.$/,
      () =>
        named.every((id) => survivors.includes(id) && !members.includes(id)) &&
        members.every((id) => survivors.includes(id))
    ],
    [
      /^It was a replica, so it already had a copy\.$/,
      () => views.some((view) => view.members.indexOf(actor) > 0) && hadCopyBefore(actor)
    ],
    [
      /^It will take over .* from \w+\.$/,
      () => isServed && hasAll(a) && whole().every(({ id }) => truth.membersAt(id)[0] === a) && isNext(actor)
    ],
    [/^\w+ owns the range, which has no keys\.$/, () => ownsAll(a) && isServed && stored.length === 0],
    [
      /^\w+ (still |now )?owns [^.]*\.$/,
      () => !statement.includes('because') && ownsAll(a) && (isServed || isTakingOver)
    ],
    [/^\w+ serves the range without /, () => ownsAll(a) && isServed && survivors.length === 0],
    [/^\w+ takes over the range, but .* lost\.$/, () => owner === a && losses.length > 0],
    [/^\w+ looks up its own id, to find its successor\.$/, () => called('route', null)],
    [/^\w+ has found its place on the ring\.$/, () => is('joining', 'running')(a) && !points(a, a, 'successor')],
    [/^Its (successor|predecessor) is \w+\.$/, () => points(actor, a)],
    [/ notifies \w+: /, () => called('notify')],
    [/ stabilizes: it asks \w+ for its predecessor\.$/, () => called('neighbours')],
    [/ that its pointers have changed\.$/, () => called('changed')],
    [/ that it is leaving\.$/, () => called('leaving')],
    [/ copies some of .* to \w+\.$/, () => pushed((keys) => keys > 0)],
    [/ copies .* to \w+\.$/, () => pushed((keys) => keys >= stored.length) || hasPushedInParts()],
    [/ tries again: /, () => sent(a, b, ({ method }) => statement.includes(`“${plainName(method)}”`))],
    [/ from \w+ to \w+ is lost\.$/, () => dropped([a, b])],
    [/times? out\.$/, () => timedOut(a, b)],
    [/^\w+ cannot tell why, so it tries several times\.$/, () => timedOut(a, null)],
    [
      /^\w+ refuses the connection\.$/,
      () => truth.had('peer-dead', (e) => e.peer === a && e.node === actor && e.evidence === 'refused')
    ],
    [/^\w+ gives up on \w+\.$/, () => truth.had('peer-dead', (e) => e.node === a && e.peer === b)],
    [/ falls back to the next node in its list, \w+\.$/, () => points(actor, named.at(-1)!, 'successor')],
    [
      / has used up its list, and turns to \w+\.$/,
      () => points(actor, named.at(-1)!, 'successor') && !lastList().includes(named.at(-1)!)
    ],
    [/ has no working successor\.$/, () => !isLive(truth.pointer(a === '' ? actor : a, 'successor')!)],
    [/ is now alone\.$/, () => points(actor, actor, 'successor') || points(actor, actor, 'predecessor')],
    [/^\w+ tries its successors one by one\.$/, () => changed(a, ['dead']) && !truth.isRight(a, 'successor')],
    [/^Each silent one costs a timeout\.$/, () => timedOut(actor, null)],
    [/ has a new successor, but not yet the right one\.$/, () => !truth.isRight(a, 'successor')],
    [/^It learns of closer nodes one by one\.$/, () => changed(actor, ['stabilize'])],
    [/^\w+ is now the \w+ of \w+\.$/, () => points(b, a)],
    [/^The \w+ of \w+ is still \w+\.$/, () => points(a, b) && !truth.isRight(a, kind)],
    [/^The pointers are right/, () => context.columns.every((id) => isDead(id) || truth.hasRightPointers(id))],
    [
      /^But the newest write of \d+ keys? (is|was) lost: only nodes that stopped had it\.$/,
      () => lostWrites().includes(numbers[0]!)
    ],
    [/(are|is) lost\.$/, () => losses.length > 0],
    [
      /^(Both|All \d+) copies were on nodes that crashed\.$/,
      () =>
        (numbers[0] ?? 2) <= truth.replicas &&
        losses.some((keys) => keys.every(({ crashed }) => crashed.size >= (numbers[0] ?? 2)))
    ],
    [
      /^The only copy was on \w+\.$/,
      () =>
        views.some((view) => sameSet(view.members, [a])) &&
        losses.some((keys) => keys.every(({ crashed }) => crashed.has(a)))
    ],
    [
      /^No node that answers has a copy( of [^.]*)?\.$/,
      () => stored.length > 0 && stored.every(({ holders }) => ![...holders].some(isLive))
    ],
    [/^(None was|It was not) lost\.$/, isNoneLost],
    [
      /^(None was|It was not) lost, because other nodes had copies\.$/,
      () => isNoneLost() && survivors.some(hadCopyBefore) && views.some((view) => !view.members.every(isLive))
    ],
    [
      /^(None was|It was not) lost, because every write had reached a node that survived\.$/,
      () => isNoneLost() && views.some(({ lossy }) => lossy)
    ],
    [/^The range has no working owner yet\.$|^No node (can serve .* for now|serves .* yet)\.$/, () => !isServed],
    [/^A majority of the holders answers, but none has taken over\.$/, () => hasMajority(members) && !isServed],
    [
      /^That replaces a missing copy\.$/,
      () => views.slice(-3).some((view) => view.members.length < truth.replicas || view.members.some(isUnreachable))
    ],
    [/^The clock runs fast meanwhile\.$/, () => context.isFast]
  ])
}

/** The error of a caption that speaks of lost keys, but of fewer than the last command has lost. */
export function lossErrors(caption: string, { range }: CloseUp, truth: Truth): string[] {
  if (!/(are|is|was|were) (not )?lost[.,:]/.test(caption) || /“|message/.test(caption)) return []
  const inAll = /(?<=newest write of )\d+|\d+(?= keys are lost, including)/.exec(caption)?.[0]
  const stated = Number(inAll ?? (range?.keys?.isLost === true ? range.keys.total : 0))
  const lost = truth.lostWritesSince(truth.lastCommand('crashed').seq)
  return stated < lost ? [`${lost} keys were lost, not ${stated}`] : []
}

const moreIn = (statement: string): number => Number(/and (\d+) more/.exec(statement)?.[1] ?? 0)

/** The keys are stored in other ranges, and no node is about to take them from their owner. */
function isOutside(statement: string, owner: Id, { start, subject }: Range, truth: Truth): boolean {
  const words = ` ${statement.replace(/[,.]/g, ' ')} `
  const named = [...truth.keys.values()].filter((key) => words.includes(` ${key.key} `))
  const ends = [...truth.nodes.keys()].filter(truth.is('starting', 'joining', 'running')).sort()
  const stays = (key: Key): boolean => {
    const [present] = truth.membersAt(key.id)
    const due = ends.find((id) => id >= key.id) ?? ends[0]
    return (
      truth.stored().includes(key) && !inArc(start, key.id, subject) && present === due && present === (owner || due)
    )
  }
  return named.length > 0 && named.every(stays)
}

/** What is false in the keys, the roles and the counts of a close-up. */
export function rangeErrors({ columns, range }: CloseUp, context: Range, truth: Truth): string[] {
  if (range?.keys === undefined) return []
  const members = truth.membersAt(context.subject)
  const stored = truth.stored(context)
  const groups = range.keys.isLost ? lossesIn(truth, context) : [stored]
  const errors = groups.some(({ length }) => length === Number(/^\d+/.exec(range.keys!.title)?.[0] ?? 0))
    ? []
    : [`wrong count: ${range.keys.title}`]
  const isNamed = columns.some(({ role }) => /owner|replica/.test(role))
  for (const id of isNamed ? members : [])
    if (truth.nodes.has(id) && !columns.some(({ node }) => node === id)) errors.push(`no column: ${nodeLabel(id)}`)
  for (const { node, role, chips } of columns) {
    const hasAll = stored.every(({ holders }) => holders.has(node))
    const isRight = holds(role, [
      [/owner$/, () => members[0] === node],
      [/replica$/, () => members.indexOf(node) > 0],
      [/^(spare|new|old) copy$/, () => stored.length > 0 && hasAll && !members.includes(node)],
      [/^copy$/, () => stored.length > 0 && hasAll],
      [/^no copy$|^same machine$/, () => range.keys!.isLost || stored.length === 0 || !hasAll],
      [/^cut off$/, () => truth.sides.length > 0],
      [/^receiving$/, () => truth.is('starting', 'joining', 'running', 'leaving')(node)],
      [/^(crashed|hung|left|leaving|failed)$/, () => truth.nodes.get(node)?.state === role],
      [/^$/, () => true]
    ])
    if (!isRight) errors.push(`${nodeLabel(node)} is not “${role}”`)
    for (const { text, state } of chips) {
      const key = truth.keys.get(text.split(' ')[0]!) ?? groups.flat().find(({ id }) => keyLabel(id) === text)
      const isStored = key !== undefined && stored.includes(key) && key.holders.has(node)
      const isTrue =
        state === 'dropped'
          ? key?.crashed.has(node) === true
          : state === 'arriving' || isStored === (state !== 'absent')
      if (!isTrue || !groups.some((keys) => keys.includes(key!)))
        errors.push(`${text} is not ${state} on ${nodeLabel(node)}`)
    }
  }
  const stated = /^(\d+) cop/.exec(range.agreement ?? '')?.[1]
  const counted = members.filter((id) => truth.isLive(id) && stored.every(({ holders }) => holders.has(id)))
  if (stated !== undefined && Number(stated) !== counted.length) errors.push(`not ${stated} copies`)
  const [, votes, of] = /^(\d) of (\d)/.exec(range.agreement ?? '') ?? []
  if (votes !== undefined && (range.tone === 'ok') !== 2 * Number(votes) > Number(of))
    errors.push(`wrong colour: ${range.agreement}`)
  return errors.length > 0 || range.keys.isLost ? errors : titleErrors(range.keys, columns, truth)
}

/** The title's last number counts the keys of the range that it names, which may be more than the close-up follows. */
function titleErrors(
  { title, arc }: { title: string; arc: string },
  columns: CloseUp['columns'],
  truth: Truth
): string[] {
  const preferred = columns.map(({ node }) => node)
  const [start, subject] = truth.read(arc.slice(1, -1), preferred).named
  const stated = Number(/(\d+) keys?/.exec(title)?.[1] ?? 0)
  return start && subject && truth.stored({ start, subject }).length !== stated ? [`wrong range: ${title} ${arc}`] : []
}

/** What is false in the pointers of a close-up. */
export function arrowErrors({ columns, arrows }: CloseUp, truth: Truth): string[] {
  return arrows.flatMap(({ from, to, outside, side, state, label }) => {
    const [node, target] = [columns[from]!.node, outside ?? columns[to]!.node]
    const kind = side === 'above' ? 'successor' : 'predecessor'
    if (!truth.nodes.has(target)) return [`arrow from ${nodeLabel(node)} to no node`]
    if (state === 'old') return []
    if (state === 'failed') return hasFailedBy(label, node, target, truth) ? [] : [`no ${label} at ${nodeLabel(node)}`]
    const isTrue = truth.pointer(node, kind) === target && truth.isRight(node, kind) === (state !== 'stale')
    return isTrue ? [] : [`wrong ${state} ${kind} of ${nodeLabel(node)}`]
  })
}

/** Whether the calls from `node` to `peer` failed as an arrow's label says. */
function hasFailedBy(label: string, node: Id, peer: Id, truth: Truth): boolean {
  const verdict = truth.all('peer-dead', (e) => e.node === node && e.peer === peer).at(-1)
  const timedOutAfter = (seq: number) =>
    truth.had('rpc', (e) => e.from === node && e.to === peer && e.error === 'timeout' && e.seq > seq)
  return holds(label, [
    [
      /^skipped$/,
      () => truth.had('successors-changed', (e) => e.node === node && e.before[0] === peer && e.cause === 'dead')
    ],
    [/^refused$/, () => verdict?.evidence === 'refused'],
    [/^(\d+ )?timeouts?$/, () => verdict?.evidence === 'timeout' || timedOutAfter(verdict?.seq ?? 0)]
  ])
}
