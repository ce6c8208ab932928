/** Faults of rings with several copies of each record. */
import { rowsOf } from './rows.mjs'

export const VIEWS = [
  ...rowsOf('replication/coordinator.ts', [
    [
      'a retry does not grow older while it waits',
      'aged(request, clock.now() - startedMs)',
      'request',
      'test/replication/retries'
    ],
    [
      'a view that ends does not say that it stored the write',
      "return 'stored'",
      'return null',
      'test/replication/retries'
    ],
    [
      'a write is read before a majority holds it',
      'if (held === undefined || this.#holdings.isCommitted(held)) return',
      'return',
      'test/replication/guards'
    ],
    [
      'a record is committed by members that have promised the next view since',
      "if ((await this.#send(member, [], []))?.verdict === 'granted') this",
      'this',
      'test/replication/guards',
      'a coordinator whose members promised somebody else is fenced soon, and answers nothing'
    ],
    [
      'a version is given that no majority has heard of, for the clock of its writer was ahead',
      'storage.nextWallMs(request.keyId, request.key)',
      "storage.nextWallMs('', '')",
      'test/replication/versions',
      'the next confirmation, a moment later, names that version'
    ],
    [
      'versions run further ahead with each change of a view',
      'storage.givenMs + 1',
      "storage.nextWallMs('', '') + CEILING_LEAD_MS",
      'test/replication/versions'
    ],
    [
      'what came home goes on to the members without its past',
      'replaced === null ? [...recent.replaced.past(record.keyId, record)] : [replaced]',
      'replaced === null ? [] : [replaced]',
      'test/replication/retries'
    ]
  ]),
  ...rowsOf('routing/requests.ts', [
    [
      'a write that a node stored without acknowledging it is sent again as a new one',
      'if (mayBeStored(reply)) this.#unknownSinceMs ??= startedMs',
      '',
      'test/replication/retries'
    ]
  ]),
  ...rowsOf('replication/range-manager.ts', [
    ['strays of a range that began anew wait for calm', 'this.#sendToLost(before)', 'void 0', 'replication/orphans']
  ]),
  ...rowsOf('replication/commit-tracker.ts', [
    ['the end of a view acknowledges what waits', "end('ended')", "end('enough')", 'test/replication/committed'],
    [
      'what lay at a coordinator when its view began passes for committed',
      'holding === undefined ? this.#hasBegun :',
      'holding === undefined ? true :',
      'test/replication/committed'
    ]
  ]),
  ...rowsOf('replication/replication-queue.ts', [
    [
      'a member does not hear which writes were replaced on their way to it',
      'for (const write of past) waiting.replaced.push(write)',
      '',
      'test/replication/retries'
    ]
  ]),
  ...rowsOf('replication/anti-entropy.ts', [
    [
      'who takes a view over does not ask which writes were replaced',
      'for (const write of page.replaced) storage.recent.replaced.add(write, clock.now())',
      '',
      'test/replication/retries'
    ],
    [
      'a coordinator takes in what a member holds newer, and does not ask what that replaced',
      'if (records.some(isNews)) await (pulled ??= this.#pullReplaced(peer, view))',
      '',
      'test/replication/pasts'
    ],
    [
      'what a node handed over passes for deleted at a slow learner',
      'if (!this.knowsDeleted({ ...view, end: record.keyId })) continue',
      '',
      'test/replication/deletions'
    ],
    [
      'who gets records by a change of view does not hear what they replaced',
      'await this.pushReplaced(peer, arc)',
      '',
      'test/replication/pasts'
    ]
  ]),
  ...rowsOf('replication/acceptor-steps.ts', [
    [
      'nobody asks what became of the other half of a range that was split',
      'ending: ending.filter(isOpen)',
      'ending: []',
      'test/replication/splits'
    ],
    [
      'who hears of its view too late cannot be asked what became of it',
      'ending = [...ending, ...own]',
      '',
      'replication/view-change-steps'
    ]
  ]),
  ...rowsOf('replication/takeover.ts', [
    [
      'who begins a lost range anew takes what others own',
      'for (const arc of common(one, this.#own)) this.#begin(arc, one.view)',
      'this.#begin(one, one.view)',
      'test/replication/versions'
    ],
    [
      'a range is begun anew though the heir of its leaver serves it',
      'await this.#askHeirs(one)',
      '',
      'replication/takeover'
    ],
    [
      'a range is begun anew below the versions that its members gave',
      'unknownPast(clock.wall(), Math.max(before?.floorMs ?? 0, replica.ceilingMs))',
      '{ ...unknownPast(clock.wall()), floorMs: before?.floorMs ?? 0 }',
      'test/replication/versions'
    ]
  ]),
  ...rowsOf('replication/tombstones.ts', [
    [
      'deletions are forgotten though a disk may bring back what was lost',
      ' || clock.wall() < partedUntilMs(view)',
      '',
      'test/replication/deletions'
    ]
  ]),
  ...rowsOf('replication/request-router.ts', [
    [
      'a record comes home by the word of members that have promised the next view since',
      '[coordinator.confirm(), ...(newest === undefined ? [] : [coordinator.awaitCopies(newest)])]',
      '[newest === undefined ? coordinator.confirm() : coordinator.awaitCopies(newest)]',
      'test/replication/guards'
    ]
  ]),
  ...rowsOf('replication/range-manager.ts', [
    [
      'the first node of a ring that starts again takes the records of the others for deleted',
      '? unknownPast(clock.wall())',
      '? { ...unknownPast(clock.wall()), partedMs: 0 }',
      'test/replication/deletions'
    ],
    [
      'a ring that starts again gives versions below those on its disks',
      '? unknownPast(clock.wall())',
      '? { ...unknownPast(clock.wall()), floorMs: 0 }',
      'test/replication/versions'
    ],
    [
      'a coordinator serves on though it promised the next view',
      '.filter((_, i) => own[i]?.promised === null)',
      '',
      'test/replication/guards',
      'the coordinator itself asks whether it is fenced'
    ]
  ]),
  ...rowsOf('replication/plan-steps.ts', [
    [
      'a leaver alone knows of the view that follows on its own',
      'decidesAlone(view, facts) || next.length === 0 ?',
      'next.length === 0 ?',
      'replication/plan-steps'
    ]
  ]),
  ...rowsOf('replication/view-change.ts', [
    [
      'a member that is left goes on alone without asking who replaced its view',
      'if (lacksMajority(this.#view, dead) &&',
      'if (false &&',
      'replication/range-manager'
    ]
  ]),
  ...rowsOf('replication/view-change-steps.ts', [
    [
      'a change waits for members to come that died meanwhile',
      'isHopeless(state) ?',
      'false && isHopeless(state) ?',
      'replication/view-change-steps'
    ],
    [
      'a view does not say that it was decided without a majority',
      'next: decided(state)',
      'next: state.next',
      'test/replication/deletions'
    ]
  ]),
  ...rowsOf('replication/acceptor-steps.ts', [
    [
      'a member proposes for a view that is tied to another',
      'promised?.round === TIE_ROUND ? accepted?.next[0] : undefined',
      'undefined',
      'replication/merges'
    ],
    [
      'a merged view passes for a merge that failed',
      'one.epoch < to.epoch + MERGE_EPOCHS',
      'true',
      'replication/merges'
    ]
  ]),
  ...rowsOf('replication/merges.ts', [
    [
      'a view is merged that not all members have tied',
      ".every((answer) => answer?.verdict === 'granted')",
      ".every((answer) => answer?.verdict !== 'outbid')",
      'replication/merges'
    ]
  ]),
  ...rowsOf('replication/request-router.ts', [
    [
      'a coordinator goes on while its node says goodbye',
      'for (const one of this.#coordinators) one.close()',
      '',
      'replication/decommission'
    ]
  ]),
  ...rowsOf('replication/member-liveness.ts', [
    [
      'a member whose host is gone is not looked for elsewhere',
      'else await this.#askElsewhere(member)',
      '',
      'replication/member-liveness'
    ]
  ]),
  ...rowsOf('replication/decommission.ts', [
    [
      'a leaver takes for granted that the others have heard of its views',
      '(answer) => answer.life === life,\n            () => false',
      '(answer) => answer.life === life,\n            () => true',
      'replication/range-manager'
    ]
  ])
]
