/** The ring at one exact moment, rebuilt from events alone, and the rules that a narration must meet at that moment. */
import type { FlightView } from '../../../shared/model/schemas/slow-motion'
import type { Narration } from '../../../shared/model/schemas/narration'
import type { KeyRow } from '../../../shared/api/responses'
import type { Recorded } from '../../../shared/model/events'
import { type Id, inArc, nodeLabel } from '../../../shared/ring/ids'
import { type LabState, LIVE_STATES, type NodeState } from '../../../shared/model/types'
import { plainName } from '../../../shared/narration/names'
import type { EventOf } from '../../../shared/walkthrough/types'
import type { CloseUp } from '../../../shared/narration/close-up-types'

type View = { start: Id; end: Id; members: Id[]; lossy?: boolean }

const sameSet = (a: readonly Id[], b: readonly Id[]) => [...a].sort().join() === [...b].sort().join()

export class Truth {
  readonly #nodes = new Map<Id, { state: NodeState; successor?: Id; predecessor?: Id; machine?: string }>()
  readonly #keys = new Map<string, { id: Id; holders: Set<Id>; crashed: Set<Id> }>()
  /** Oldest first. */
  readonly #views: View[]
  readonly #events: Recorded[] = []
  #sides: Id[][] = []
  /** The keys that were lost since `restart`. */
  #lost = 0
  flights: FlightView[] = []

  constructor({ nodes }: LabState, rows: readonly KeyRow[]) {
    for (const { id, state, successors, predecessor, machine } of nodes)
      this.#nodes.set(id, { state, successor: successors[0], predecessor, machine })
    for (const { key, id, holders } of rows) this.#keys.set(key, { id, holders: new Set(holders), crashed: new Set() })
    this.#views = nodes.flatMap(
      ({ id, predecessor, views }) =>
        views?.map((view) => ({ ...view, members: view.members.map((one) => one.id) })) ?? [
          { start: predecessor, end: id, members: [id] }
        ]
    )
  }

  /** Forgets what earlier actions lost. */
  restart(): void {
    this.#lost = 0
    for (const [key, { holders }] of this.#keys) if (holders.size === 0) this.#keys.delete(key)
  }

  apply(event: Recorded): void {
    if (event.type !== 'rpc' || !event.ok) this.#events.push(event)
    const node = 'node' in event ? this.#nodes.get(event.node) : undefined
    if (event.type === 'node-state') {
      this.#nodes.set(event.node, { ...node, state: event.after })
      if (event.after === 'crashed' || event.after === 'left')
        for (const { holders, crashed } of this.#keys.values())
          if (holders.delete(event.node) && event.after === 'crashed') crashed.add(event.node)
    } else if (event.type === 'successors-changed') node!.successor = event.after[0]
    else if (event.type === 'predecessor-changed') node!.predecessor = event.after
    else if (event.type === 'view-changed') this.#views.push(event)
    else if (event.type === 'health-changed') this.#sides = event.sides ?? []
    else if (event.type === 'record-dropped') this.#keys.get(event.key)?.holders.delete(event.node)
    else if (event.type === 'record-written' && !event.deleted) {
      const key = this.#keys.get(event.key) ?? { id: event.keyId, holders: new Set(), crashed: new Set() }
      this.#keys.set(event.key, { ...key, holders: key.holders.add(event.node) })
    } else if ((event.type === 'keys-lost' || event.type === 'keys-found') && event.cause !== 'hung')
      this.#lost += event.type === 'keys-lost' ? event.keys : -event.keys
  }

  /** What is false in a caption and its close-up. */
  errors(narration: Narration, caption: readonly string[], closeUp: CloseUp): string[] {
    const statements = caption.flatMap((part) => part.split(/(?<=\.”?) /)).filter((one) => one !== '')
    return [...statements.filter((one) => !this.#isTrue(one, narration)), ...this.#pictureErrors(narration, closeUp)]
  }

  #isLive = (id: Id) => LIVE_STATES.includes(this.#nodes.get(id)?.state ?? 'failed')
  #is = (state: NodeState) => (id: Id) => this.#nodes.get(id)?.state === state
  #sideOf = (id: Id) => this.#sides.findIndex((side) => side.includes(id))
  #viewsOf = ({ subject }: Narration) => this.#views.filter(({ start, end }) => inArc(start, subject, end))

  #pictureErrors(narration: Narration, { columns, arrows, range }: CloseUp): string[] {
    const { members } = this.#viewsOf(narration).at(-1)!
    const errors = members
      .filter((id) => !columns.some(({ node }) => node === id))
      .map((id) => `no column: ${nodeLabel(id)}`)
    for (const { node, role, chips } of columns) {
      const isRight = role.endsWith('owner')
        ? members[0] === node
        : !role.endsWith('replica') || members.indexOf(node) > 0
      if (!isRight) errors.push(`${nodeLabel(node)} is no ${role}`)
      for (const { text, state } of chips) {
        const isStored = this.#keys.get(text)?.holders.has(node) === true
        if (state !== 'arriving' && isStored !== ['owned', 'held', 'fresh', 'spare'].includes(state))
          errors.push(`${text} is not ${state} on ${nodeLabel(node)}`)
      }
    }
    for (const { from, to, outside, side, state } of arrows) {
      const [node, target] = [columns[from]!.node, outside ?? columns[to]!.node]
      const actual = this.#nodes.get(node)?.[side === 'above' ? 'successor' : 'predecessor']
      if (!this.#nodes.has(target)) errors.push(`arrow from ${nodeLabel(node)} to no node`)
      if (state !== 'old' && state !== 'failed' && actual !== target) errors.push(`wrong arrow from ${nodeLabel(node)}`)
    }
    const stated = /^(\d+) cop/.exec(range?.agreement ?? '')?.[1]
    if (stated !== undefined && Number(stated) !== columns.filter(({ role }) => /owner|replica/.test(role)).length)
      errors.push(`${stated} copies stand over another number of columns`)
    const [, votes, of] = /^(\d) of (\d)/.exec(range?.agreement ?? '') ?? []
    if (votes !== undefined && (range!.tone === 'ok') !== 2 * Number(votes) > Number(of))
      errors.push(`wrong colour: ${range!.agreement}`)
    return errors
  }

  /** A sentence that no rule matches counts as false. */
  #isTrue(statement: string, narration: Narration): boolean {
    const ids = [...this.#nodes.keys()]
    const labels = statement.replace(/user:\d+/g, '').match(/\b[\da-f]{4}\b/g) ?? []
    const named = labels
      .filter((word) => word !== 'dead')
      .map((label) => ids.find((id) => id.startsWith(label)) ?? label)
    const [a = '', b = '', c = ''] = named
    const actor = narration.beat.node
    const inRange = [...this.#keys].filter(([, { id }]) => inArc(narration.start, id, narration.subject))
    const stored = inRange.map(([, key]) => key).filter(({ holders }) => holders.size > 0)
    const gone = inRange.map(([, key]) => key).filter(({ holders }) => holders.size === 0)
    const count = countIn(
      statement,
      inRange.map(([key]) => key)
    )
    const isOfLoss = /(are|is) lost\.$|No node that answers has/.test(statement) && gone.length > 0
    if (count !== null && count !== (isOfLoss ? gone : stored).length) return false

    const had = <T extends Recorded['type']>(type: T, fits: (event: EventOf<T>) => boolean) =>
      this.#events.some((event) => event.type === type && fits(event as EventOf<T>))
    const sent = (from: Id, to: Id | null, fits: (flight: FlightView) => boolean) =>
      this.flights.some((one) => one.from === from && one.to === (to ?? one.to) && !one.isAnswer && fits(one))
    const called = (method: string, to: Id | null = b) => sent(a, to, (one) => one.method === method)
    const hasAll = (id: Id) => stored.every(({ holders }) => holders.has(id))
    const survivors = stored.length === 0 ? [] : ids.filter((id) => this.#isLive(id) && hasAll(id))
    const kind = statement.includes('successor') ? 'successor' : 'predecessor'
    const points = (node: Id, target: Id, pointer: typeof kind = kind) => this.#nodes.get(node)?.[pointer] === target
    const views = this.#viewsOf(narration)
    const { members } = views.at(-1)!
    const isMajority = (some: readonly Id[], all: readonly Id[]) => 2 * some.length > all.length
    const hasMajority = (all: readonly Id[]) =>
      all.some((id) =>
        isMajority(
          all.filter((one) => this.#isLive(one) && this.#sideOf(one) === this.#sideOf(id)),
          all
        )
      )
    // The views that the present owner got, or kept, without a majority of the view before.
    const waived = views.filter(
      (_, i) =>
        i > 0 && !hasMajority(views[i - 1]!.members) && views.slice(i).every((one) => one.members[0] === members[0])
    )
    const isServed =
      hasMajority(members) &&
      this.#isLive(members[0]!) &&
      isMajority(
        members.filter((id) => this.#sideOf(id) === this.#sideOf(members[0]!)),
        members
      )
    const number = Number(/\b\d+\b/.exec(statement.replace(/\b[\da-f]{4}\b/g, ''))?.[0] ?? 2)
    const isVoting = () => sent(actor, null, ({ method }) => method === 'prepare' || method === 'accept')
    const rules: [RegExp, () => boolean][] = [
      [/^The holders vote/, () => isVoting() && hasMajority(members)],
      [/holders try to vote|That is no majority|no majority can|No side has/, () => !hasMajority(members)],
      [/holders, only .* can vote/, () => number === members.length && sameSet(named, members.filter(this.#isLive))],
      [/may still be alive/, () => named.every(this.#is('hung'))],
      [
        /once .* proven dead|proven dead(, so|\.$)/,
        () => named.every((id) => !this.#isLive(id) && !this.#is('hung')(id))
      ],
      [
        /without a majority\.$/,
        () =>
          / owns /.test(statement)
            ? members[0] === a && waived.length > 0
            : this.#sideOf(a) !== this.#sideOf(members[0]!)
      ],
      [/^The risk is/, () => waived.some(({ lossy }) => lossy)],
      [/ joins\.$/, () => this.#is('starting')(a) || this.#is('joining')(a)],
      [
        /place is among the holders/,
        () =>
          ids.filter((id) => this.#isLive(id) && inArc(narration.subject, id, actor) && id !== actor).length <
          members.length
      ],
      [/ ha(s|ve) crashed\.$/, () => named.every(this.#is('crashed'))],
      [/ calls .*, but/, () => sent(a, b, ({ isLost }) => isLost === true) && (c === '' || this.#is('hung')(c))],
      [/ hangs?\.$/, () => named.every(this.#is('hung'))],
      [/is about to leave|stays until its copies/, () => this.#is('leaving')(a)],
      [/first hands over/, () => hasAll(actor)],
      [/answers again/, () => this.#isLive(a) && had('node-state', (e) => e.node === a && e.before === 'hung')],
      [/is partitioned/, () => this.#sides.length > 0],
      [/has healed/, () => this.#sides.length === 0],
      [
        /still ha(s|ve) /,
        () => (/ more still/.test(statement) ? named.every((id) => survivors.includes(id)) : sameSet(named, survivors))
      ],
      [/now has a copy/, () => survivors.includes(a)],
      [
        /is skipped: it is on the machine of/,
        () => this.#nodes.get(a)!.machine === this.#nodes.get(b)!.machine && !hasAll(a)
      ],
      [/is outside the range, and stays/, () => this.#ownerOf(statement.split(' ')[0]!) === a],
      [
        /(are|is) on [\da-f]{4}/,
        () =>
          sameSet(
            named,
            members.filter((id) => survivors.includes(id))
          )
      ],
      [/majority of the \d copies, so|the only copy, so/, () => named.every(hasAll) && isMajority(named, members)],
      [/^The spare cop/, () => named.every((id) => hasAll(id) && !members.includes(id))],
      [/It was a replica/, () => views.some((view) => view.members.indexOf(actor) > 0) && hasAll(actor)],
      [/will take over .* from| owns |serves the range/, () => members[0] === a && isServed],
      [/takes over the range, but it is empty/, () => members[0] === a && gone.length > 0],
      [/looks up its own id/, () => called('route', null)],
      [/found its place/, () => this.#is('joining')(a)],
      [/^Its (successor|predecessor) is/, () => points(actor, a)],
      [/ notifies /, () => called('notify')],
      [/stabilizes: it asks/, () => called('neighbours')],
      [/pointers have changed/, () => called('changed')],
      [/that it is leaving/, () => called('leaving')],
      [
        / copies some of .* to /,
        () => sent(a, b, ({ method, keys }) => method === 'push' && keys > 0 && keys < stored.length)
      ],
      [/ copies .* to /, () => sent(a, b, ({ method, keys }) => method === 'push' && keys >= stored.length)],
      [/tries again/, () => sent(a, b, ({ method }) => statement.includes(`“${plainName(method)}”`))],
      [/ from .* is lost\.$/, () => had('user', (e) => e.text.startsWith('drop') && sameSet(e.nodes, [a, b]))],
      [/times? out\.$/, () => had('rpc', (e) => e.from === a && e.to === b && e.error === 'timeout')],
      [
        /refuses the connection/,
        () => had('peer-dead', (e) => e.peer === a && e.node === actor && e.evidence === 'refused')
      ],
      [/gives up on/, () => had('peer-dead', (e) => e.node === a && e.peer === b)],
      [/falls back to|used up its list/, () => points(actor, named.at(-1)!, 'successor')],
      [/has no working successor/, () => !this.#nodes.has(this.#nodes.get(a)!.successor!)],
      [/is now alone/, () => points(actor, actor, 'successor') || points(actor, actor, 'predecessor')],
      [/one by one\.$|has a new successor/, () => had('successors-changed', (e) => e.node === actor)],
      [/is now the \w+ of/, () => points(b, a)],
      [/^The \w+ of .* is still/, () => points(a, b)],
      [/^With other ranges/, () => number === this.#lost && number > gone.length],
      [/newest write of/, () => number === this.#lost],
      [/(are|is) lost\.$/, () => gone.length > 0],
      [/were on nodes that crashed/, () => gone.length > 0 && gone.every(({ crashed }) => crashed.size === number)],
      [/only copy was on/, () => gone.length > 0 && gone.every(({ crashed }) => crashed.size === 1)],
      [/No node that answers has/, () => survivors.length === 0],
      [/^None was lost|^It was not lost/, () => gone.length === 0 && this.#lost === 0],
      [/no working owner|No node (can serve|serves)/, () => !isServed],
      [/holders answers, but none has taken over/, () => hasMajority(members) && !isServed],
      [
        /replaces a missing/,
        () =>
          views.some(
            (view) =>
              !hasMajority(view.members) ||
              view.members.some((id) => !this.#isLive(id) || this.#sideOf(id) !== this.#sideOf(actor))
          )
      ],
      // These explain the protocol or the clock, and report no event.
      [
        /clock runs fast|for a reply|cannot tell why|majority must agree|More copies would|have not settled|no more progress/,
        () => true
      ]
    ]
    return rules.find(([pattern]) => pattern.test(statement))?.[1]() ?? false
  }

  #ownerOf(key: string): Id | undefined {
    const { id } = this.#keys.get(key)!
    return this.#views.filter(({ start, end }) => inArc(start, id, end)).at(-1)?.members[0]
  }
}

/** How many keys a sentence speaks of; null if none. */
function countIn(statement: string, keys: readonly string[]): number | null {
  if (/outside the range/.test(statement)) return null
  const names = keys.filter((key) => new RegExp(`(^| )${key}[ ,.]`).test(statement)).length
  const [, others] = /(\d+) other key/.exec(statement) ?? /the (\d+) keys/i.exec(statement) ?? []
  if (others !== undefined || names > 0) return names + Number(others ?? 0)
  return /the key\b/i.test(statement) ? 1 : null
}
