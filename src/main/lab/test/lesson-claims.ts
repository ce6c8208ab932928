/**
 * What each step of each built-in lesson must say. Phrases are computed from the ring, not from the lesson's own
 * measures, and the test refuses any node name or number that no phrase covers.
 */
import { distance, nodeLabel, ownerOf, SPACE_160 } from '../../../shared/ring/ids'
import { plural } from '../../../shared/util/words'
import { at, isIdeal, keys, last, lost, moved, origin, reshuffled, routed, type Steps } from './lesson-measures'
import type { Moment } from './lesson-moment'
import { kademlia, raft } from './lesson-service-claims'

const hashing: Steps = [
  () => ({
    answer: at('alice'),
    phrases: [
      ...['SHA-256', '160 bits', 'from 0 to 2^160 − 1', '0 is at the top', '4… starts a quarter', '8… at the bottom'],
      `“alice” starts with ${at('alice')}`,
      `“alice” is at ${at('alice')}`,
      `${100 / 16} %`,
      `0x${at('alice')} out of 0x10000 is ${((Number(`0x${at('alice')}`) / 0x10000) * 100).toFixed(1)} %`
    ]
  }),
  (step) => ({
    answer: step.is.owner('carol'),
    phrases: [
      `“carol” is at ${at('carol')}`,
      `${step.is.owner('carol')} owns it`,
      `${origin(step)} made a lookup: it asked ${plural(last(step).path.length, 'node')}`
    ]
  }),
  ({ is }) => ({
    answer: `${is.at('f500')}, the next one clockwise`,
    phrases: [
      `after e8f6 comes ${is.next('e8f6')}`,
      `“heidi” is at ${at('heidi')}`,
      `“grace” is at ${at('grace')}`,
      'starts with f500',
      `range of 0a1f starts just after ${is.previous('0a1f')}`
    ]
  }),
  (step) => ({
    phrases: [`Stored at ${step.is.owner('hello')}`, `${origin(step)} already knew`],
    holds: { straight: last(step).path.length === 1 }
  })
]

const modulo: Steps = [
  ({ is }) => ({
    answer: 'About eight in nine',
    phrases: [
      'from 0 to N − 1',
      `this ring's ${keys(is.rows.length)}`,
      `mod 9 than mod ${is.live.length}`,
      'mod 8 and mod 9',
      '8 of every 72'
    ]
  }),
  (step) => ({
    answer: keys(moved(step).length),
    phrases: [
      `7000 is in the range of ${step.was.at('7000')}`,
      `of the ${keys(step.was.rows.length)}`,
      `${keys(moved(step).length)} moved, all from ${[...new Set(moved(step).map((key) => step.was.owner(key)))].join()}`,
      `would have moved ${reshuffled(step)}.`
    ]
  }),
  (step) => ({
    answer: `${step.was.next('c3d5')} gets all of them`,
    phrases: [
      `${step.was.next('c3d5')} is the next node clockwise`,
      `${keys(moved(step).length)} moved`,
      `would have moved ${reshuffled(step)} of ${step.is.rows.length}.`
    ]
  })
]

const fingers: Steps = [
  ({ is }) => ({ answer: `About ${is.live.length / 2}`, phrases: [`This ring has ${is.live.length} nodes`] }),
  ({ is }) => {
    const { id, successors } = is.node('02a1')
    const exponent = distance(SPACE_160, id, successors[0] ?? id).toString(2).length - 1
    return {
      answer: 'Their positions all come before the next node',
      phrases: [
        '2^i',
        'Open Fingers in the inspector',
        `It has ${is.state.settings.bits} entries`,
        `between 2^0 and 2^${exponent} ahead`
      ]
    }
  },
  (step) => ({
    answer: plural(routed(step), 'hop'),
    phrases: [
      `It took ${plural(routed(step), 'hop')} from ${origin(step)}`,
      `its successor ${step.is.owner('user:0042')} as the owner`,
      `log2 ${step.is.live.length} = ${Math.log2(step.is.live.length)} hops`
    ],
    holds: {
      'is the longest route': step.lookups.every(({ hops }) => hops <= routed(step)),
      'log2 N is within the tolerance': Math.abs(Math.log2(step.is.live.length) - routed(step)) <= 1
    }
  }),
  (step) => ({
    answer: 'It succeeds by another route',
    phrases: [
      `from 02a1 goes through ${nodeLabel(step.lookups[0]?.path[0]?.to ?? '')}, its longest finger`,
      `same owner, ${step.was.owner('user:0042')}, in ${plural(routed(step), 'hop')}`,
      'the keys of 82f7 are lost'
    ],
    holds: {
      'its keys are lost': lost(step) > 0 && lost(step) === step.was.keysOf('82f7'),
      'longest finger': nodeLabel(step.was.node('02a1').fingers.at(-1)?.node ?? '') === '82f7'
    }
  })
]

const joining: Steps = [
  ({ is }) => ({
    answer: is.at('7000'),
    phrases: [
      '7000 wants to join',
      `${is.at('7000')} is the first node at or after 7000`,
      'before 7000',
      'so 7000 sets'
    ]
  }),
  (step) => {
    const among = ['user:0009', 'user:0012', 'user:0033', 'user:0046']
    return {
      answer: among.filter((key) => step.is.owner(key) === '7000').join(', '),
      phrases: [
        ...among.map((key) => `${key} → ${at(key)}`),
        `${keys(moved(step).length)} moved in all`,
        `(${step.is.previous('7000')}, 7000]`
      ]
    }
  },
  ({ is }) => ({
    answer: `Only ${is.where(({ successors }) => nodeLabel(successors[0] ?? '') === '7000').join()}`,
    phrases: [
      '7000 notified only its successor',
      'because 7000 joined',
      'just before 7000',
      `${is.where(({ predecessor }) => nodeLabel(predecessor) === '7000').join()} changes its predecessor`
    ]
  }),
  (step) => ({
    answer: keys(lost(step)),
    phrases: [`${keys(lost(step))} are lost`, `${keys(moved(step).length)} went back to ${step.is.at('7000')}`]
  })
]

const crash: Steps = [
  ({ was, is }) => ({
    answer: `Only ${is.where(({ successors }) => nodeLabel(successors[0] ?? '') === '47d0').join()}`,
    phrases: [
      `${was.previous('47d0')} comes just before it`,
      `${keys(was.keysOf('47d0'))} are lost, because 47d0 held`
    ],
    holds: { 'all list it': is.live.every(({ successors }) => successors.map(nodeLabel).includes('47d0')) }
  }),
  (step) => ({
    answer: step.is.at('47d0'),
    phrases: [
      `${step.is.previous('47d0')} finds its connection to 47d0 refused`,
      'takes over the range of 47d0',
      `“user:0007” is at ${at('user:0007')}, in the former range of 47d0`,
      `${step.is.owner('user:0007')} now answers`
    ],
    holds: { ideal: isIdeal(step.is), 'value is lost': last(step).result === 'not found' }
  }),
  ({ was, is }) => ({
    answer: 'r − 1',
    phrases: [
      'r = 2 log2 N',
      `${is.live.length} nodes remain`,
      `${was.keysOf('8f22', 'a6b4', 'c3d5')} more keys are lost`
    ],
    holds: { ideal: isIdeal(is), 'in a row': was.next('8f22') === 'a6b4' && was.next('a6b4') === 'c3d5' }
  }),
  ({ is }) => ({ phrases: [`${is.live.length} live nodes and ${keys(is.rows.length)}`] })
]

const replicas: Steps = [
  ({ was, is }) => ({
    answer: keys(was.keysOf('5e91')),
    phrases: [`of the ${keys(was.rows.length)}`, `${keys(was.keysOf('5e91'))} are lost`],
    holds: { healed: isIdeal(is) }
  }),
  ({ is }) => ({
    answer: 'They are unavailable until it resumes',
    holds: { 'its range waits': nodeLabel(is.node('a6b4').servedFrom ?? '') === '8f22' }
  }),
  ({ is }) => ({
    phrases: [`the ring has ${keys(is.rows.length)}`],
    holds: { 'serves its keys': is.node('8f22').keys === is.keysOf('8f22') && is.node('8f22').keys > 0 }
  }),
  () => ({ answer: '2', phrases: ['n − 1', 'n = 3 and w = 2', '2 + 2 > 3', 'r = 1'] })
]

const hasNotifyInFlight = ({ state }: Moment, from: string): boolean =>
  state.clock.paused && state.flights?.some((one) => one.method === 'notify' && nodeLabel(one.from) === from) === true

const interfering: Steps = [
  ({ is }) => ({
    phrases: [
      `${nodeLabel(is.node('8f22').predecessor)} and ${nodeLabel(is.node('47d0').successors[0] ?? '')} still point`
    ],
    holds: { 'is paused at the notify': hasNotifyInFlight(is, '7000') }
  }),
  ({ is }) => ({
    answer: 'It joins a little later',
    phrases: ['becomes of 7000'],
    holds: { ideal: isIdeal(is), 'has its keys': is.node('7000').keys === is.keysOf('7000') && is.keysOf('7000') > 0 }
  }),
  ({ is }) => ({
    phrases: [`its successor, ${nodeLabel(is.node('b800').successors[0] ?? '')}`],
    holds: { 'is paused at the notify': hasNotifyInFlight(is, 'b800'), 'no key has moved': is.node('b800').keys === 0 }
  }),
  ({ was, is }) => ({
    answer: 'They still reach b800',
    phrases: [`successor list, ${is.next('b800')}`, `all ${keys(was.rows.length)}`],
    holds: { ideal: isIdeal(is), 'has its keys': is.node('b800').keys === is.keysOf('b800') && is.keysOf('b800') > 0 }
  })
]

const partition: Steps = [
  ({ is }) => {
    const [right, left] = (is.state.health.sides ?? []).map(({ nodes }) => nodes.map(nodeLabel))
    return {
      answer: 'It cannot be sure',
      phrases: [
        `right half (${right?.[0]} to ${right?.at(-1)})`,
        `left half (${left?.[0]} to ${left?.at(-1)})`,
        `Calls to ${is.next('e8f6')} time out. How can e8f6`
      ]
    }
  },
  ({ is, lookups }) => {
    const accepted = lookups.filter(({ ok }) => ok).map((one) => nodeLabel(one.origin))
    return {
      answer: 'Only the right side, which has the owner',
      phrases: [
        `“user:0001” is at ${at('user:0001')}, so its owner is ${is.owner('user:0001')} on the right`,
        `accepted ${accepted.length} of ${lookups.length} writes`
      ],
      holds: { 'the right side wrote': accepted.join() === '47d0' }
    }
  },
  () => ({
    answer: 'The left side, with two copies',
    phrases: ['Suppose that a key has copies on 5e91, 8f22 and a6b4']
  }),
  ({ is }) => ({
    phrases: [`with ${is.live.length} nodes and ${keys(is.rows.length)}`],
    holds: { 'one ring': isIdeal(is) }
  })
]

const invariants: Steps = [
  ({ is }) => ({ answer: 'L0', holds: { ten: is.state.health.predicates.length === 10 } }),
  ({ was, is }) => {
    const listing = is.where(({ successors }) => successors.map(nodeLabel).includes('c3d5'))
    const following = is.where(({ predecessor }) => predecessor !== null && nodeLabel(predecessor) === 'c3d5')
    const behind = new Set([...listing, ...following]).size
    return {
      answer: `${behind} nodes`,
      phrases: [
        `${behind} nodes are behind`,
        `has ${is.state.settings.successors} entries`,
        'the keys of c3d5 are lost'
      ],
      holds: {
        'its keys are lost': was.keysOf('c3d5') > 0 && is.state.health.lostKeys === was.keysOf('c3d5'),
        'the other eleven': is.live.length === 11,
        'the eight before': listing.length === 8,
        'the one after': following.join() === is.next('c3d5'),
        'I2 is checked': is.state.health.regime === 'full',
        'only L0': is.state.health.broken.join() === 'L0'
      }
    }
  },
  ({ is }) => ({
    phrases: [`${is.state.health.behind.length} nodes are behind`],
    holds: { 'all hold': is.state.health.predicates.every(({ level }) => level === 'holds') }
  })
]

const clocks: Steps = [
  (step) => {
    const [skew] = step.was.state.faults.flatMap(({ what }) => (what.kind === 'clock' ? what.offsetMs / 1000 : []))
    return {
      answer: 'The key expires immediately',
      phrases: [
        `${skew} s ahead`,
        'for 60 s',
        `${(skew ?? 0) - 60} s ago`,
        `${step.is.owner('ticket')} stored the key`
      ],
      holds: { expired: last(step).result === 'not found' }
    }
  },
  ({ is }) => {
    const steeredMs = is.node(is.owner('ticket')).services?.time?.steeredMs ?? 0
    return {
      answer: `By up to ${80 / 2} ms`,
      phrases: ['takes 80 ms', `jumped back ${Math.round(-steeredMs / 1000)} s`]
    }
  },
  (step) => ({ phrases: [`${step.is.owner('ticket')} keeps the key`], holds: { kept: last(step).result === 'found' } })
]

/** The machines that now own the keys of a crashed machine. */
function newOwnersOf(machine: string, ring: Moment): Set<string | undefined> {
  const { nodes } = ring.state
  const ids = nodes.map(({ id }) => id).sort()
  const orphaned = ring.rows.filter(({ id }) => ring.node(nodeLabel(ownerOf(ids, id) ?? '')).machine === machine)
  return new Set(orphaned.map(({ owner }) => ring.node(nodeLabel(owner)).machine))
}

const machines: Steps = [
  (step) => {
    const [a, b, c] = step.was.where(({ machine }) => machine === 'm2')
    return {
      answer: keys(lost(step)),
      phrases: [
        `${a}, ${b} and ${c} are the virtual nodes of machine 2`,
        'machine 2',
        `of the ${keys(step.was.rows.length)}`,
        `${keys(lost(step))} are lost, and ${step.is.live.length} nodes are live`
      ],
      holds: { 'on three machines': step.was.spread === 3, twelve: step.was.live.length === 12 }
    }
  },
  ({ is }) => ({
    answer: 'The successor of each of its virtual nodes',
    phrases: ['machine 2', `with ${is.live.length} nodes and ${keys(is.rows.length)}`],
    holds: {
      'all three other machines take keys': newOwnersOf('m2', is).size === 3,
      'on three machines': is.spread === 3,
      'successors own them': is.rows.every(({ key, owner }) => nodeLabel(owner) === is.owner(key))
    }
  }),
  (step) => ({
    answer: '0 keys',
    phrases: ['Machine 3', 'machine 3', `${keys(lost(step))} are lost`],
    holds: { 'on three machines': step.was.spread === 3 }
  })
]

/** The lessons in teaching order, each with its steps and the answers of its final quiz. */
export const CLAIMS: Readonly<Record<string, { steps: Steps; quiz: readonly string[] }>> = {
  hashing: { steps: hashing, quiz: ['5e91', 'So that nodes spread around the circle by themselves'] },
  modulo: { steps: modulo, quiz: ['K / (N + 1)', 'Give every node a range of the same size'] },
  fingers: { steps: fingers, quiz: ['Twice as long', 'log2 N'] },
  joining: { steps: joining, quiz: ['Stabilization', 'Only in the Chord paper'] },
  crash: { steps: crash, quiz: ['A connection is refused', 'Pointers to the next nodes'] },
  copies: { steps: replicas, quiz: ['One', 'Those nodes hold all its copies'] },
  interfering: { steps: interfering, quiz: ['Stabilization sends it again', 'The keys of the crashed node'] },
  partition: { steps: partition, quiz: ['What to give up', 'Both are accepted'] },
  invariants: { steps: invariants, quiz: ['Only that the ring is not ideal', 'The lab'] },
  clocks: { steps: clocks, quiz: ['20 ms off', '150 s'] },
  machines: { steps: machines, quiz: ['When all three are virtual nodes of one machine', 'Keys, and the load'] },
  kademlia: { steps: kademlia, quiz: ['The old contact', 'Shorter'] },
  raft: { steps: raft, quiz: ['2', 'It is overwritten'] }
}
