/** Checks that the caption, the arrows and the listed calls of a step describe the same messages. */
import { type Id, nodeLabel } from '../../../shared/ring/ids'
import type { Step } from '../../../shared/walkthrough/types'

/** A message by the labels of its ends. A caption may leave the receiver open. */
interface Named {
  from: string
  to?: string | undefined
  /** The methods that fit the caption's verb; `reply` and `failed` stand for any method. */
  kinds: string[]
}

const NODE = String.raw`\b(?:N\d+|[0-9a-f]{4})\b`
const LIST = `${NODE}(?:(?:, | and )${NODE})*`
const COPYING = ['push', 'fetch', 'replicate', 'bringHome']

/** Every phrase that names a message. A and B match a node, and LIST matches several. */
const PHRASES: [string, (a: string, b: string) => Named][] = [
  ['(A) asks (B) for its', (from, to) => ({ from, to, kinds: ['neighbours'] })],
  ['(A) asks (B) whether', (from, to) => ({ from, to, kinds: ['ping'] })],
  ['(A) asks (B)(?:[,.]| again)', (from, to) => ({ from, to, kinds: ['route'] })],
  ['(A) asks B for its predecessor, and (B) replies', (to, from) => ({ from, to, kinds: ['reply'] })],
  ['(A) suggests .* so (B)', (from, to) => ({ from, to, kinds: ['reply'] })],
  ['(A) sees that .* and replies', (from) => ({ from, kinds: ['reply'] })],
  ['(A) looks up its own id', (from) => ({ from, kinds: ['route'] })],
  ['(A) notifies (B)', (from, to) => ({ from, to, kinds: ['notify'] })],
  ['(A) announces to (B)', (from, to) => ({ from, to, kinds: ['changed'] })],
  ['(A) says that it is leaving, so (B)', (from, to) => ({ from, to, kinds: ['leaving'] })],
  ['(A) sends the get to (B)', (from, to) => ({ from, to, kinds: ['read'] })],
  ['(A) sends the (?:put|delete) to (B)', (from, to) => ({ from, to, kinds: ['write'] })],
  ['(A) does not serve .* and redirects (B) to', (from, to) => ({ from, to, kinds: ['reply'] })],
  ['(A) calls (B), but', (from, to) => ({ from, to, kinds: ['failed'] })],
  ['(A) notices .*: (B) (?:refuses|does not answer)', (from, to) => ({ from, to, kinds: ['failed'] })],
  ['(A) gives up on (B)', (from, to) => ({ from, to, kinds: ['failed'] })],
  [
    '(A) copies (?:[\\d,]+ keys?|the [^.]+?|\\S+(?: \\(K\\d+\\))?(?: and \\d+ other keys?)?) to (B)',
    (from, to) => ({ from, to, kinds: COPYING })
  ],
  ['(A) stores .* and copies it to (LIST)', (from, to) => ({ from, to, kinds: COPYING })],
  ['(A) stores .* sent by (B)', (to, from) => ({ from, to, kinds: [...COPYING, 'write'] })],
  ['from (A) to (B) (?:is lost|times out)', (from, to) => ({ from, to, kinds: ['failed'] })],
  ['(A) tries again: it sends “push” to (B)', (from, to) => ({ from, to, kinds: ['push'] })],
  ['(A) checks with (LIST)', (from, to) => ({ from, to, kinds: ['confirm'] })],
  ['(A) fetches the key from (LIST)', (from, to) => ({ from, to, kinds: ['fetch'] })],
  ['(LIST) would vote for (B)', (from, to) => ({ from, to, kinds: ['reply'] })],
  ['(A) becomes a candidate .* and asks for votes', (from) => ({ from, kinds: ['raftVote'] })]
]

/** A caption with one of these verbs outside every phrase has a message that this file cannot check. */
const VERBS =
  /\b(asks|replies|suggests|looks up|notifies|announces|says|sends|sent by|redirects|calls(?= [N\d])|copies(?= \d| it| the)|checks|fetches|refuses|gives up|would vote)\b/g

const PATTERNS = PHRASES.map(([phrase, named]) => {
  const source = phrase.replace(/LIST|\b[AB]\b/g, (word) => (word === 'LIST' ? LIST : NODE))
  return { pattern: new RegExp(source, 'g'), named }
})

const METHODS: Record<string, string> = { RequestVote: 'raftVote', AppendEntries: 'raftAppend' }

const message = (from: Id, to: Id, kind: string): Named => ({ from: nodeLabel(from), to: nodeLabel(to), kinds: [kind] })
const nodesIn = (text = '') => text.match(new RegExp(NODE, 'g')) ?? []
const describe = ({ from, to = 'any', kinds }: Named) => `${from} → ${to} ${kinds[0]}`
const isAmong = (all: Named[], { from, to, kinds }: Named) =>
  all.some((one) => one.from === from && one.to === (to ?? one.to) && one.kinds.some((kind) => kinds.includes(kind)))

function namedIn(caption: string) {
  const matches = PATTERNS.flatMap(({ pattern, named }) => [...caption.matchAll(pattern)].map((at) => ({ at, named })))
  const messages = matches.flatMap(({ at: [, first, second], named }) =>
    nodesIn(first).flatMap((a) => (second === undefined ? [named(a, '')] : nodesIn(second).map((b) => named(a, b))))
  )
  const unknown = [...caption.matchAll(VERBS)].filter(({ index }) =>
    matches.every(({ at }) => index < at.index || index >= at.index + at[0].length)
  )
  return { messages, unknown: unknown.map(([verb]) => verb) }
}

function drawnIn({ scene }: Step): Named[] {
  const { columns = [], arrows = [] } = scene.closeUp ?? {}
  return [
    ...arrows
      .filter(({ state }) => ['message', 'reply', 'failed'].includes(state))
      .map(({ from, to, label, state }) =>
        message(columns[from]!.node, columns[to]!.node, state === 'message' ? (METHODS[label] ?? label) : state)
      ),
    ...(scene.messages ?? []).map(({ from, to, label, kind }) => message(from, to, kind === 'request' ? label : kind)),
    ...(scene.flights ?? []).map(({ from, to }) => ({ ...message(from, to, ''), kinds: COPYING }))
  ]
}

/** How the step's caption, arrows and calls disagree. */
export function messageErrors(step: Step): string[] {
  const { messages, unknown } = namedIn(step.what)
  const drawn = drawnIn(step)
  const listed = step.calls.flatMap(({ from, to, method, ok }) => [
    message(from, to, method),
    ok ? message(to, from, 'reply') : message(from, to, 'failed')
  ])
  return [
    ...unknown.map((verb) => `no phrase has this verb: ${verb}`),
    ...messages.filter((one) => !isAmong(drawn, one)).map((one) => `named, but not drawn: ${describe(one)}`),
    ...messages.filter((one) => !isAmong(listed, one)).map((one) => `named, but not listed: ${describe(one)}`),
    ...drawn.filter((one) => !isAmong(listed, one)).map((one) => `drawn, but not listed: ${describe(one)}`)
  ]
}
