/** Mutants of ring membership and failure detection. */
import { rowsOf } from './rows.mjs'

export const RING = [
  ...rowsOf('ring/membership-steps.ts', [
    [
      'a stopped node can join and serve again',
      "stopped: { stops: 'stopped' }",
      "stopped: { stops: 'stopped', joined: 'joining', serves: 'running' }",
      'ring/membership-steps'
    ],
    [
      'a node that leaves can leave again',
      "leaving: { stays: 'running'",
      "leaving: { stays: 'running', leaves: 'leaving'",
      'ring/membership-steps'
    ]
  ]),
  ...rowsOf('ring/membership.ts', [
    [
      'a joining node that is left alone starts its own ring',
      "if (ring.isAlone && this.#state === 'joining') this.#seekOtherJoiners()",
      '',
      'ring/ring-merge'
    ],
    [
      'a node goes on after it was stopped',
      "if (this.#state === 'stopped') throw this.#stopped()\n    return value",
      'return value',
      'test/records/takeover',
      'the table of states: nothing leads out of stopped'
    ],
    [
      'a leaving node does not notify its neighbours',
      'Promise.all(recipients.map(announce))',
      'Promise.resolve([])',
      'test/records/departure'
    ],
    [
      'a leaving node offers itself as predecessor again',
      'this.#hasAnnouncedLeave = true',
      '',
      'test/records/departure',
      'the answer of a node that has left: it is not on the ring'
    ],
    ['a leave announcement is ignored', 'peers.onGoodbye(node.id)', '', 'test/records/departure']
  ]),
  ...rowsOf('ring/ring-merge.ts', [
    [
      'a node whose successors are silent considers itself the whole ring',
      'if (alive.length === 0 && silent.length === 0) {',
      'if (alive.length === 0) {',
      'ring/ring-merge'
    ],
    [
      'an isolated node does not search for other nodes first',
      'this.#isolated = alive.length === 0 && silent.length > 0',
      'this.#isolated = false',
      '../verify/test/partition',
      'the silent nodes, which are its list again, and are asked one after the other'
    ],
    ['lost peers are never probed again', 'due.slice(0, BATCH)', '[]', 'ring/ring-merge']
  ]),
  ...rowsOf('peers.ts', [
    ['silence is proof of death', "found ?? 'timeout'", "'refused'", 'peers'],
    [
      'a peer that is slow once is dead',
      'const answer = await insist(this.#clock, this.timeoutMs, (leftMs) => this.#ping(ref, leftMs, activity))',
      'const answer = null as ChordError | null',
      'peers'
    ],
    ['a late reply does not mark its peer as alive', 'return !this.#late.has(id) && ', 'return ', 'peers'],
    ['a verdict of death is final', 'this.#lastVerdicts.delete(id)\n    this.#down.delete(id)', '', 'peers'],
    ['a restart of a peer is not noticed', 'if (before !== undefined) this.#onRestart(id)', '', 'peers'],
    ['a second address is never tried', 'if (this.#book.promoteAlternate(id)) return false', '', 'peers']
  ]),
  ...rowsOf('ring/static-bootstrap.ts', [
    [
      'an initial member takes its successor for its predecessor',
      'const predecessor = this.#at(index - 1)',
      'const predecessor = this.#at(index + 1)',
      'ring/static-bootstrap'
    ],
    [
      'the replicas of an initial member precede it instead of following it',
      '(_, i) => this.#at(index + i))',
      '(_, i) => this.#at(index - i))',
      'ring/static-bootstrap'
    ]
  ]),
  ...rowsOf('node.ts', [
    [
      'an initial member serves without having asked its successor',
      'await this.#rounds.startAfterBootstrap()',
      '',
      'ring/static-bootstrap'
    ]
  ])
]
