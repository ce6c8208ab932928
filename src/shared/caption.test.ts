import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { captionOf } from './caption'
import type { Recorded } from './events'
import { NO_NARRATIVES, type Narratives, narrativesAfter } from './narrative'

/** What rings of eight real nodes with 50 keys told, in one copy and in three; ids are cut to 8 digits. */
const RECORDED = readFileSync(new URL('test/narrative.recorded.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Recorded & { story: string })

const eventsOf = (story: string): Recorded[] => RECORDED.filter((event) => event.story === story)

/** The last caption after these events, as a person reads it. */
function said(events: readonly Recorded[], before: Narratives = NO_NARRATIVES): string {
  const last = narrativesAfter(before, events).all.at(-1)
  if (last === undefined) return ''
  const { what, why, follows } = captionOf(last)
  return [what, why, follows].filter((part) => part !== '').join(' ')
}

test.each([
  ['join 1', '40c9 joined. 4 of 50 keys belong to it now; before, 44de owned them.'],
  [
    'join 3',
    '97ff joined. 14 of 50 keys belong to it now; before, aaa4 owned them. It also keeps copies of 9 keys that other nodes own.'
  ],
  [
    'crash 1',
    '3977 crashed. 14 keys are lost: no other node had them. Its neighbours noticed in 0.3 s, and 40c9 took over its place.'
  ],
  ['crash 3', '97ff crashed. Its neighbours noticed in 0.1 s, and aaa4 took over its 14 keys. No key is lost.'],
  ['leave 1', 'd5f3 left. First it gave its 13 keys to da6d. No key is lost.'],
  ['leave 3', 'aaa4 left. First it gave its 18 keys to ab1f. No key is lost.'],
  ['put 3', 'apple was stored at 5267. All 3 copies were there when it answered. 5267 answered by itself, in 69 ms.'],
  [
    'get 1',
    'Get user:0006 stopped at 40c9. Its owner, 9276, is on the other side of the split. Heal the split, or ask a node of the other side, such as 9276.'
  ],
  [
    'get 3',
    'Get user:0015 stopped at 3502. Its owner, c5b0, is on the other side of the split. Heal the split, or ask a node of the other side, such as c5b0.'
  ],
  [
    'split 3',
    'Split: 3 nodes cannot reach 4. Nothing gets across the cut between them. A key can be written where its owner, or most of its copies, can be reached.'
  ]
])('%s', (story, sentences) => {
  expect(said(eventsOf(story))).toBe(sentences)
})

test('a split heals, and ends when all are one ring', () => {
  const parted = narrativesAfter(NO_NARRATIVES, eventsOf('split 3'))
  const healing = eventsOf('heal 3')
  const first = healing.findIndex(({ type }) => type === 'health-changed')
  expect(said(healing.slice(0, first + 1), parted)).toBe(
    'The split is healed. It lasted 9.6 s. The sides find each other and compare what they hold.'
  )
  expect(said(healing, parted)).toBe(
    'The split is healed. It lasted 9.6 s. All 7 nodes were one ring again 4.0 s later.'
  )
})

test('while a node joins its keys still belong to another one', () => {
  const events = eventsOf('join 1')
  const arrived = events.findIndex((event) => event.type === 'transfer' && event.phase === 'progress')
  expect(said(events.slice(0, arrived + 1))).toBe(
    '40c9 is joining. 4 of 4 keys have arrived; 44de still answers for them.'
  )
})

test('stories come out the same whether their events come one by one or together, and say nothing twice', () => {
  const events = [...eventsOf('join 3'), ...eventsOf('crash 3'), ...eventsOf('leave 3'), ...eventsOf('put 3')]
  const together = narrativesAfter(NO_NARRATIVES, events)
  expect(events.reduce((stories, event) => narrativesAfter(stories, [event]), NO_NARRATIVES)).toEqual(together)
  expect(together.all.map(({ kind }) => kind)).toEqual(['join', 'crashed', 'leaving', 'request'])
  const { seq, atMs } = eventsOf('crash 3')[0] as Recorded
  expect(captionOf(together.all[1]!)).toMatchObject({ seq, atMs })
})

const state = (node: string, before: string, after: string, seq: number): Recorded =>
  ({ type: 'node-state', node, address: '', before, after, keys: 7, seq, atMs: seq * 1000 }) as Recorded

test('keys that were put at once are told with where they lie, and another ring begins without news', () => {
  const put = (copies: number): Recorded => ({ type: 'keys-put', keys: 200, copies, seq: 5, atMs: 14_000 })
  expect(said([put(3)])).toBe('200 keys were put. Each lies on three nodes: its owner and the next two.')
  expect(said([put(2)])).toBe('200 keys were put. Each lies on two nodes: its owner and the next one.')
  expect(said([put(1)])).toBe('200 keys were put. Each lies on its owner: the first node at its place or after it.')
  const reset: Recorded = { type: 'user', action: 'lab.reset', text: 'reset', nodes: [], seq: 6, atMs: 15_000 }
  expect(said([put(3), reset])).toBe('')
})

test('nodes that join at once share a caption, and a frozen node is told of until it is back', () => {
  const joining = ['aaaa', 'bbbb', 'cccc'].map((node, i) => state(node, 'starting', 'joining', i + 1))
  const started = narrativesAfter(NO_NARRATIVES, [...joining, state('aaaa', 'joining', 'running', 4)])
  expect(said([], started)).toBe('3 nodes are joining. 1 of 3 have their place.')
  const frozen = narrativesAfter(NO_NARRATIVES, [state('aaaa', 'running', 'hung', 1)])
  expect(said([], frozen)).toBe('aaaa froze. It takes calls and never answers; nobody has noticed yet.')
  const loss = { type: 'keys-lost', node: 'aaaa', cause: 'hung', keys: 34, sample: [], seq: 2, atMs: 1000 } as Recorded
  expect(said([loss], frozen)).toContain('aaaa froze. 34 keys are out of reach until it is back. It takes calls')
  expect(said([state('aaaa', 'hung', 'running', 9)], frozen)).toBe('aaaa answers again. It was frozen for 8.0 s.')
})

test('a split that heals and a node that wakes are news, whatever was told since', () => {
  const [request] = eventsOf('get 3').filter(({ type }) => type === 'lookup')
  const parted = narrativesAfter(NO_NARRATIVES, [...eventsOf('split 3'), request!])
  expect(said([], parted)).toContain('stopped at')
  const healed = narrativesAfter(parted, eventsOf('heal 3'))
  expect(said([], healed)).toContain('The split is healed. It lasted 9.6 s.')
  const healing = eventsOf('heal 3').find(({ type }) => type === 'health-changed')!
  expect(captionOf(healed.all.at(-1)!)).toMatchObject({ seq: healing.seq, atMs: healing.atMs })
  const frozen = narrativesAfter(NO_NARRATIVES, [state('aaaa', 'running', 'hung', 1), request!])
  expect(said([state('aaaa', 'hung', 'running', 9)], frozen)).toContain('aaaa answers again.')
})

test('what runs beside the ring is told once for many nodes', () => {
  const step = (node: string, seq: number) => ({
    ...{ type: 'service', service: 'time', what: 'step', facts: { byMs: -90_000 } },
    ...{ node: node.repeat(40), seq, atMs: seq }
  })
  const events = [step('a', 1), step('b', 2)] as unknown as Recorded[]
  const { what, why } = captionOf(narrativesAfter(NO_NARRATIVES, events).all.at(-1)!)
  expect([what, why]).toEqual(['bbbb put its clock back by 90.0 s.', 'So did 1 other node.'])
})
