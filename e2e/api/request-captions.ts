/** Checks the captions that the window adds to the lab's own in slow motion: those of a request's messages. */
import { holds, statementsOf, type Truth } from '../../src/main/lab/test/oracle/truth'
import type { Watcher } from '../../src/main/lab/test/oracle/watcher'
import { narrate } from '../../src/renderer/features/slow-motion/live-words'
import { applyUpdate, EMPTY_LAB } from '../../src/renderer/state/model/lab-view'
import { classifiedFlights } from '../../src/renderer/state/stage/flights'
import { followedRequest, liveStep } from '../../src/renderer/state/stage/route-steps'
import type { RequestProgress } from '../../src/shared/model/schemas/request-path'
import type { FlightView } from '../../src/shared/model/schemas/slow-motion'
import { narrationCaption } from '../../src/shared/narration/caption'
import { between, type Id, inArc } from '../../src/shared/ring/ids'

/** Composes each caption as the window does, and adds its false sentences to the watcher's errors. */
export function watchRequests({ lab, present, shown, errors }: Watcher): void {
  let view = EMPTY_LAB
  let request: RequestProgress | null = null
  const sent: FlightView[] = []
  lab.subscribe((update) => {
    view = applyUpdate(view, update, 0).view
    if (update.kind !== 'batch' || errors.size > 0) return
    request = followedRequest(view, request)
    sent.push(...(update.flights?.added ?? []).filter(({ progress }) => progress !== undefined))
    const narration = view.clock.slow?.narration ?? null
    const flights = classifiedFlights(view, narration, false)
    const words = narrate(view, narration, flights, false, request && liveStep(request, view))
    if (words === null || request === null) return
    const isNarration = narration !== null && words.caption[0] === narrationCaption(narration)[0]
    const own = sent.filter(({ progress }) => progress!.trace === request!.trace)
    const check = (parts: readonly string[], truths: Truth[]): void => {
      for (const statement of statementsOf(parts))
        if (!truths.some((truth) => isTrueOfRequest(statement, request!, own, truth)))
          errors.add(`${statement} | request at ${Math.round(update.atMs)} ms: ${words.caption.join(' ')}`)
    }
    if (!isNarration) check(words.caption, [present])
    // The note follows the narration's caption, which may show an earlier moment.
    check([words.note ?? ''], [shown, present])
  })
}

/** `flights` are the request's messages so far. */
function isTrueOfRequest(
  statement: string,
  { origin, target, key, path, owner }: RequestProgress,
  flights: readonly FlightView[],
  truth: Truth
): boolean {
  const { named, numbers } = truth.read(statement, [origin, ...path.map(({ to }) => to)])
  const [a = '', b = '', c = ''] = named
  const others = named.slice(1)
  const sent = (from: Id, to: Id, ...methods: string[]) =>
    flights.some((one) => one.from === from && one.to === to && methods.includes(one.method))
  const replies = (from: Id) => flights.filter((one) => one.from === from && one.to === origin && one.isAnswer)
  const hasNamed = (from: Id, node: Id) => replies(from).some(({ fields }) => JSON.stringify(fields).includes(node))
  const listOf = (id: Id) => truth.nodes.get(id)?.successors ?? []
  const namer = path.at(-1)?.via === 'owner' ? path.at(-1)!.from : (path.at(-1)?.to ?? origin)
  const { members = [], seq = 0 } = truth.viewsAt(target).at(-1) ?? {}
  // A node that has restarted is no longer a member.
  const voters = truth
    .reachable(members[0] ?? '', members)
    .filter((id) => !truth.had('node-state', (e) => e.node === id && e.after === 'starting' && e.seq > seq))
  const isServed = voters.includes(members[0] ?? '') && 2 * voters.length > members.length
  const isRequested = (from: Id, to: Id) => sent(from, to, 'read', 'write')
  return holds(statement, [
    [/^\w+ asks \w+, (its|the) last .* before /, () => sent(a, b, 'route') && between(a, b, target)],
    [/^\w+ suggests \w+, .* so \w+ asks /, () => hasNamed(a, b) && sent(c, b, 'route') && between(a, b, target)],
    [/^The distance left falls from /, () => between(path.at(-1)!.from, path.at(-1)!.to, target) && numbers.length > 0],
    [/^\w+ asks \w+ again\.$/, () => replies(b).length > 0 && sent(a, b, 'route')],
    [
      /^Its earlier answer did not lead to the owner\.$|^The request names the nodes to avoid\.$/,
      () => path.length > 1
    ],
    [/^\w+ needs no lookup: the owner is its successor\.$/, () => listOf(a)[0] === owner],
    [/^\w+ needs no lookup: the owner is in its successor list\.$/, () => listOf(a).includes(owner ?? '')],
    [/^It sees that .* lies between /, () => inArc(a, target, b)],
    [/^\w+ sees that .* lies between /, () => inArc(b, target, c) && (a === origin || hasNamed(a, c))],
    [/^(It|\w+) sees that \w+ owns /, () => named.includes(owner ?? '')],
    [/^That is its own range\.$/, () => namer === owner],
    [/^\w+ is its successor, so the lookup ends here\.$/, () => listOf(namer)[0] === a],
    [/^\w+ is in its successor list, so the lookup ends here\.$/, () => listOf(namer).includes(a)],
    [/^The lookup ends here\.$/, () => namer === origin || hasNamed(namer, owner ?? '')],
    [/^\w+ sends the \w+ to \w+\.$/, () => isRequested(a, b)],
    [/^The request goes straight to the owner/, () => isRequested(origin, owner ?? '')],
    [/ does not serve .* itself, so /, () => isRequested(a, c)],
    [/ does not serve .*, and redirects /, () => hasNamed(a, c) && isRequested(b, c)],
    [
      /^Pointers can lag behind ownership\.$|^A redirect costs one more call\.$/,
      () => path.at(-1)?.via === 'predecessor'
    ],
    [/ checks with .* that it still owns the key\.$/, () => others.every((id) => sent(a, id, 'confirm'))],
    [/^\w+ fetches /, () => others.every((id) => sent(a, id, 'fetch'))],
    [
      /^\w+ stores .*, and copies it to /,
      () =>
        truth.had('record-written', (e) => e.node === a && e.key === key) &&
        others.every((id) => sent(a, id, 'replicate', 'push'))
    ],
    [/^\w+ replies to \w+\.$/, () => b === origin && replies(a).length > 0],
    [/^But \w+ has (crashed|left)\.$/, () => truth.is(statement.includes('left') ? 'left' : 'crashed')(a)],
    [/^But \w+ hangs\.$/, () => truth.is('hung')(a)],
    [/^But \w+ will not get the message\.$/, () => flights.some((one) => one.to === a && one.isLost === true)],
    [/^The \w+ waits for a new owner\.$/, () => !isServed]
  ])
}
