/**
 * Judges the sentences of captions and of the header by the ring's state and by the test's own list of keys. It reads
 * no events, which captions are made of. A sentence that no rule knows counts as false.
 */
import { type Id, inArc, nodeLabel, ownerOf, SPACE_160 } from '../../../shared/ring/ids'
import { type LabState, LIVE_STATES, type LookupView, type NodeView } from '../../../shared/model/types'
import { hashId } from '../../rpc/wire/hash'

/** What the test knows about one of its actions. */
export interface Scene {
  /** The lab before the action, at rest, and its keys. */
  before: LabState
  keys: ReadonlySet<string>
  now: LabState
  /** How long the test let a hang or a partition last, and when it ended one. */
  lastedMs: number
  endedAtMs: number
  /** The nodes that hold a copy of each key before the action. */
  holders: ReadonlyMap<string, readonly Id[]>
  /** The reply to the action, if it is a request. */
  lookup: LookupView | null
}

const isLive = ({ state }: NodeView): boolean => LIVE_STATES.includes(state)
export const liveIds = ({ nodes }: LabState): Id[] => nodes.filter(isLive).map(({ id }) => id)
const idOf = (key: string): Id => hashId(SPACE_160, key)
const numberOf = (text = ''): number => (WORDS.includes(text) ? WORDS.indexOf(text) : Number(text.replaceAll(',', '')))
const WORDS = ['No', 'One', 'Two', 'Three', 'Four', 'Five', 'Six', 'Seven', 'Eight', 'Nine', 'Ten']
/** Durations are shown to a tenth of a second, and the lab checks the ring's health a little after a change. */
const TOLERANCE_MS = 250

class Facts {
  readonly scene: Scene

  constructor(scene: Scene) {
    this.scene = scene
  }

  node(label = ''): NodeView | undefined {
    return this.scene.now.nodes.find(({ id }) => nodeLabel(id) === label)
  }

  /** The nodes that have entered one of these states since the action began. */
  became(...states: NodeView['state'][]): NodeView[] {
    const was = (id: Id) => this.scene.before.nodes.find((node) => node.id === id)?.state
    return this.scene.now.nodes.filter(({ id, state }) => states.includes(state) && was(id) !== state)
  }

  /** Whether "8f22", "8f22 and a6b4" or "20 nodes" means exactly these nodes. */
  means(text: string | undefined, nodes: readonly NodeView[]): boolean {
    const counted = /^(\d+) nodes?$/.exec(text ?? '')
    if (counted !== null) return Number(counted[1]) === nodes.length
    return (
      (text ?? '')
        .split(/, | and /)
        .sort()
        .join() === nodes.map(({ id }) => nodeLabel(id)).join()
    )
  }

  get gone(): NodeView[] {
    const wasLive = liveIds(this.scene.before)
    return this.became('crashed', 'hung', 'left').filter(({ id }) => wasLive.includes(id))
  }

  servers({ id }: NodeView): NodeView[] {
    const serves = (node: NodeView): boolean => node.servedFrom !== null && inArc(node.servedFrom, id, node.id)
    return this.scene.now.nodes.filter((node) => isLive(node) && node.id !== id && serves(node))
  }

  tookOver(label: string | undefined): boolean {
    return this.gone.some((node) => this.servers(node).some(({ id }) => nodeLabel(id) === label))
  }

  /** The keys that `ids` own in the ideal ring of `state`. */
  owned(state: LabState, nodes: readonly { id: Id }[]): string[] {
    const live = liveIds(state)
    return [...this.scene.keys].filter((key) => nodes.some(({ id }) => id === ownerOf(live, idOf(key))))
  }

  /** The keys whose every copy was on a node that went down. */
  get lost(): number {
    const down = this.became('crashed', 'hung').map(({ id }) => id)
    return [...this.scene.holders.values()].filter((ids) => ids.every((id) => down.includes(id))).length
  }

  get joiners(): NodeView[] {
    return this.became('joining', 'running')
  }

  /** The node that owned the position of the joining node before. */
  get giver(): string {
    return nodeLabel(ownerOf(liveIds(this.scene.before), this.joiners[0]?.id ?? '') ?? '')
  }

  ownerOf(key = ''): string {
    return nodeLabel(ownerOf(liveIds(this.scene.now), idOf(key)) ?? '')
  }

  get sides(): number[] {
    return (this.scene.now.health.sides ?? []).map(({ nodes }) => nodes.length).sort((a, b) => a - b)
  }

  isCutOff(label: string | undefined): boolean {
    const side = this.scene.now.health.sides?.find(({ nodes }) => nodes.includes(this.scene.lookup?.origin ?? ''))
    return side !== undefined && !side.nodes.includes(this.node(label)?.id ?? '')
  }

  listsNaming(label = ''): number {
    return this.scene.now.nodes.filter((node) => isLive(node) && node.successors.map(nodeLabel).includes(label)).length
  }

  /** Whether a time that a sentence gives fits between the start of the action and now. */
  isPast(text: string | undefined): boolean {
    return numberOf(text ?? '0') * 1000 <= this.scene.now.atMs - this.scene.before.atMs + TOLERANCE_MS
  }
}

type Rule = readonly [pattern: string, holds: (facts: Facts, ...parts: (string | undefined)[]) => boolean]

const NODE = '([0-9a-f]{4})'
const NODES = '(\\d+ nodes?|[0-9a-f]{4}(?:(?:, | and )[0-9a-f]{4})*)'
const TIME = '(\\d+\\.\\d) s'
const KEY = '(\\S+)'
const near = (text: string | undefined, ms: number): boolean => Math.abs(numberOf(text) * 1000 - ms) <= TOLERANCE_MS
const taken = (f: Facts): number => f.gone.filter((node) => f.servers(node).length > 0).length

const DEPARTURES: readonly Rule[] = [
  [`${NODES} crashed`, (f, who) => f.means(who, f.became('crashed'))],
  [`${NODE} crashed while joining`, (f, who) => f.means(who, f.became('crashed')) && f.gone.length === 0],
  [`${NODES} hung`, (f, who) => f.means(who, f.became('hung'))],
  [`${NODES} (?:is|are) leaving`, (f, who) => f.means(who, f.became('leaving'))],
  [`${NODES} left`, (f, who) => f.means(who, f.became('left'))],
  ['(\\d+) more ha(?:s|ve) left', (f, n) => numberOf(n) === f.became('left').length],
  [`${NODES} answers? again`, (f, who) => f.means(who, f.became('running', 'joining'))],
  [`It was hung for ${TIME}`, (f, time) => near(time, f.scene.lastedMs)],
  ['It accepts calls but never answers', (f) => f.became('hung').length === 1],
  ['no node has noticed', (f) => f.gone.every(({ id }) => f.listsNaming(nodeLabel(id)) > 0)],
  [`${NODE} noticed (?:at once|in ${TIME})`, (f, who, time) => f.node(who)?.state === 'running' && f.isPast(time)],
  [`${NODE} gave up on it after ${TIME}`, (f, who, time) => f.node(who)?.state === 'running' && f.isPast(time)],
  ['[Nn]o node has taken over (?:its range|their ranges) yet', (f) => taken(f) === 0],
  ['Their ranges were taken over', (f) => taken(f) === f.gone.length],
  [
    'Ranges taken over so far: (\\d+) of (\\d+)',
    (f, n, of) => numberOf(n) === taken(f) && numberOf(of) === f.gone.length
  ],
  [`${NODE} took over its range`, (f, who) => f.tookOver(who)],
  [
    `${NODE} took over its range meanwhile`,
    (f, who) =>
      f.scene.before.nodes.some(
        (node) => nodeLabel(node.id) === who && inArc(node.servedFrom ?? '', f.joiners[0]?.id ?? '', node.id)
      )
  ],
  [
    `${NODE} took over its (?:(\\d+) keys|key)`,
    (f, who, n = '1') => f.tookOver(who) && numberOf(n) === f.owned(f.scene.before, f.gone).length
  ],
  ['It hands over its range first', (f) => f.owned(f.scene.before, f.became('leaving')).length === 0],
  [
    'It hands over its (?:(\\d+) keys|key) first',
    (f, n = '1') => numberOf(n) === f.owned(f.scene.before, f.became('leaving')).length
  ],
  [`It handed its range to ${NODE}`, (f, who) => f.tookOver(who)],
  [
    `It handed its (?:(\\d+) keys|key) to ${NODE}`,
    (f, n = '1', who) => f.tookOver(who) && numberOf(n) === f.owned(f.scene.before, f.gone).length
  ],
  ['(\\d+) keys? (?:is|are) lost: no other node has (?:it|them)', (f, n) => numberOf(n) === f.lost],
  ['(\\d+) keys? (?:is|are) unreachable until (?:it resumes|they resume)', (f, n) => numberOf(n) === f.lost],
  ['No keys were lost', (f) => f.lost === 0 && f.scene.now.health.lostKeys === f.scene.before.health.lostKeys]
]

const gained = (f: Facts): number => f.owned(f.scene.now, f.joiners).length

const JOINS: readonly Rule[] = [
  [`${NODES} (?:is|are) joining`, (f, who) => f.means(who, f.became('joining'))],
  [`${NODES} joined`, (f, who) => f.means(who, f.became('running'))],
  ['(\\d+) more ha(?:s|ve) joined', (f, n) => numberOf(n) === f.became('running').length],
  [
    `(\\d+) of (\\d+) keys? ha(?:s|ve) arrived from ${NODE}`,
    (f, n, of, who) => numberOf(n) <= numberOf(of) && numberOf(of) === gained(f) && who === f.giver
  ],
  [
    `It took over (\\d+) of (\\d+) keys? from ${NODE}`,
    (f, n, of, who) => numberOf(n) === gained(f) && numberOf(of) === f.scene.keys.size && who === f.giver
  ],
  [`${NODE} had no keys in its range`, (f, who) => who === f.giver && gained(f) === 0],
  ['(\\d+) keys? changed owner', (f, n) => numberOf(n) === f.owned(f.scene.now, f.became('running')).length],
  [
    'It also keeps copies of (\\d+) keys? that other nodes own',
    (f, n) => numberOf(n) <= f.scene.keys.size - gained(f) && (f.scene.now.settings.replicas ?? 1) > 1
  ]
]

const REQUESTS: readonly Rule[] = [
  [`${KEY} was (?:stored|found|deleted) at ${NODE}`, (f, key, who) => who === f.ownerOf(key)],
  [`${KEY} belongs to ${NODE}`, (f, key, who) => who === f.ownerOf(key)],
  [`${KEY} was not found`, (f, key = '') => !f.scene.keys.has(key)],
  [`Its owner, ${NODE}, has no such key`, (f, who) => who === f.ownerOf(f.scene.lookup?.key ?? '')],
  [`${NODE} answered locally, in .*s`, (f, who) => f.node(who)?.id === f.scene.lookup?.origin],
  [
    `${NODE} had the owner in its successor list`,
    (f, who) => {
      const { origin, owner, hops } = f.scene.lookup!
      return f.node(who)?.id === origin && hops === 0 && f.node(who)?.successors.includes(owner!) === true
    }
  ],
  [
    `The route from ${NODE} took (\\d+) hops?`,
    (f, who, n) => Number(n) === f.scene.lookup?.hops && f.node(who)?.id === f.scene.lookup.origin
  ],
  ['The reply waited for 2 of 3 copies', (f) => f.scene.now.settings.replicas === 3],
  [`(?:Get|Put) ${KEY} stopped at ${NODE}`, (f, _, who) => f.scene.lookup?.ok === false && !f.isCutOff(who)],
  [
    `Its owner, ${NODE}, is on the other side of the partition`,
    (f, who) => who === f.ownerOf(f.scene.lookup?.key ?? '') && f.isCutOff(who)
  ],
  ['Heal the partition', (f) => f.sides.length > 1],
  [`Heal the partition, or ask a node on the other side, such as ${NODE}`, (f, who) => f.isCutOff(who)],
  [
    '(\\d) of its (\\d) copies are on the other side of the partition',
    (f, n, of) => {
      const holders = f.scene.holders.get(f.scene.lookup?.key ?? '') ?? []
      return numberOf(of) === holders.length && numberOf(n) === holders.filter((id) => f.isCutOff(nodeLabel(id))).length
    }
  ]
]

const PARTITIONS: readonly Rule[] = [
  ['Partition: (\\d+) nodes? cannot reach (\\d+)', (f, few, many) => f.sides.join() === `${few},${many}`],
  ['No messages pass between them', (f) => f.scene.now.faults.length > 0],
  [
    'By default, a write needs most of the key’s copies on its side',
    ({ scene: { now, holders } }) =>
      now.health.sides?.every(({ nodes, writes = 0 }) => {
        const hasMost = (ids: readonly Id[]) => 2 * ids.filter((id) => nodes.includes(id)).length > ids.length
        return writes <= [...holders.values()].filter(hasMost).length
      }) === true
  ],
  ['The partition healed', (f) => f.scene.now.faults.length === 0],
  [`It lasted ${TIME}`, (f, time) => near(time, f.scene.lastedMs)],
  ['The sides are merging and comparing their keys', (f) => f.scene.now.health.level !== 'ideal'],
  [`The sides were one ring again ${TIME} later`, (f, time) => f.isPast(time)]
]

const RULES = [...DEPARTURES, ...JOINS, ...REQUESTS, ...PARTITIONS].map(
  ([pattern, holds]) => [new RegExp(`^${pattern}$`), holds] as const
)

/** The clauses of a caption that are false, or that no rule can judge. */
export function falseClauses(caption: string, scene: Scene): string[] {
  const facts = new Facts(scene)
  // Two predicates with one subject are judged as two clauses.
  const expanded = caption.replace(/([0-9a-f]{4})( (?:noticed|gave up) [^,]*?) and took over/, '$1$2, and $1 took over')
  const clauses = expanded.split(/\.(?: |$)|; |, (?:and|but) /).filter((clause) => clause !== '')
  return clauses.filter(
    (clause) =>
      !RULES.some(([pattern, holds]) => {
        const match = pattern.exec(clause)
        return match !== null && holds(facts, ...match.slice(1))
      })
  )
}

const HEADER: readonly Rule[] = [
  ['^(\\d+) nodes? · ring ideal', (f, n) => numberOf(n) === liveIds(f.scene.now).length],
  [`(\\d+) successor lists? still names? ${NODE}`, (f, n, who) => numberOf(n) <= f.listsNaming(who)],
  [`^${NODE} joining .* · \\d+ of (\\d+) keys? moved`, (f, _, of) => numberOf(of) === gained(f)],
  [
    `^${NODE} leaving .* · \\d+ of (\\d+) keys? moved`,
    (f, _, of) => numberOf(of) === f.owned(f.scene.now, f.became('leaving')).length
  ],
  [
    `^Healing ${TIME}`,
    (f, time) => f.scene.endedAtMs === 0 || numberOf(time) * 1000 <= f.scene.now.atMs - f.scene.endedAtMs + TOLERANCE_MS
  ]
]

/** The parts of the header's sentence that are false. */
export function falseInHeader(scene: Scene): string[] {
  const facts = new Facts(scene)
  return HEADER.flatMap(([pattern, holds]) => {
    const match = new RegExp(pattern).exec(scene.now.health.sentence)
    return match === null || holds(facts, ...match.slice(1)) ? [] : [match[0]]
  })
}
