/** Faults of a node's life on the ring and of what it knows of its peers. */
import { rowsOf } from './rows.mjs'

export const RING = [
  ...rowsOf('ring/membership-steps.ts', [
    [
      'a stopped node comes back to life',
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
      'a node goes on after it was stopped',
      "if (this.#state === 'stopped') throw this.#stopped()\n    return value",
      'return value',
      'test/records/takeover',
      'the table of states: nothing leads out of stopped'
    ],
    ['a leaver says goodbye to nobody', 'Promise.all(told.map(tell))', 'Promise.resolve([])', 'test/records/departure'],
    [
      'a leaver offers itself as predecessor again',
      'this.#saysGoodbye = true',
      '',
      'test/records/departure',
      'the answer of a node that has left: it is not on the ring'
    ],
    ['a farewell is not heard', 'peers.onGoodbye(node.id)', '', 'test/records/departure']
  ]),
  ...rowsOf('ring/ring-merge.ts', [
    [
      'a node whose successors are silent is the ring',
      'if (alive.length === 0 && silent.length === 0) {',
      'if (alive.length === 0) {',
      'ring/ring-merge'
    ],
    [
      'a node that nobody answers does not look for others first',
      'this.#isolated = alive.length === 0 && silent.length > 0',
      'this.#isolated = false',
      '../verify/test/partition',
      'the silent nodes, which are its list again, and are asked one after the other'
    ],
    ['nobody who was given up is asked again', 'due.slice(0, BATCH)', '[]', '../verify/test/partition']
  ]),
  ...rowsOf('peers.ts', [
    ['silence is proof of death', "found ?? 'timeout'", "'refused'", 'peers'],
    [
      'a peer that is slow once is dead',
      'const answer = await insist(this.#clock, this.timeoutMs, (leftMs) => this.#ping(ref, leftMs, by))',
      'const answer = null as ChordError | null',
      'peers'
    ],
    ['an answer that comes too late says nothing of the peer', '!this.#late.has(id) && ', '', 'peers'],
    ['a verdict of death is final', 'this.#lastVerdicts.delete(id)\n    this.#down.delete(id)', '', 'peers'],
    ['another life of a peer is not noticed', 'if (before !== undefined) this.#onNewLife(id)', '', 'peers'],
    ['a second address is never tried', 'if (this.#book.turnToOther(id)) return false', '', 'peers']
  ]),
  ...rowsOf('ring/static-bootstrap.ts', [
    [
      'a founder takes the node behind it for its predecessor',
      'const predecessor = this.#at(place - 1)',
      'const predecessor = this.#at(place + 1)',
      'ring/static-bootstrap'
    ],
    [
      'the copies of a founder lie before it in place of behind it',
      '(_, i) => this.#at(place + i))',
      '(_, i) => this.#at(place - i))',
      'ring/static-bootstrap'
    ]
  ]),
  ...rowsOf('node.ts', [
    [
      'a founder serves without having asked its successor',
      'await this.#rounds.startAmongFounders()',
      '',
      'ring/static-bootstrap'
    ]
  ])
]
