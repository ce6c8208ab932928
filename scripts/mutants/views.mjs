/** Faults of rings with several copies of each record. */
import { rowsOf } from './rows.mjs'

export const VIEWS = [
  ...rowsOf('views/coordinator.ts', [
    [
      'a retry does not grow older while it waits',
      'aged(request, clock.now() - startedMs)',
      'request',
      'views/retries'
    ],
    ['a view that ends does not say that it stored the write', "return 'stored'", 'return null', 'views/retries'],
    [
      'a write is read before a majority holds it',
      'if (held === undefined || this.#holdings.isCommitted(held)) return',
      'return',
      'views/guards'
    ],
    [
      'a record is committed by members that have promised the next view since',
      "if ((await this.#send(member, [], []))?.verdict === 'granted') this",
      'this',
      'views/guards',
      'a coordinator whose members promised somebody else is fenced soon, and answers nothing'
    ],
    [
      'a version is given that no majority has heard of, for the clock of its writer was ahead',
      'storage.nextWallMs(request.keyId, request.key)',
      "storage.nextWallMs('', '')",
      'views/versions',
      'the next confirmation, a moment later, names that version'
    ],
    [
      'versions run further ahead with each change of a view',
      'storage.givenMs + 1',
      "storage.nextWallMs('', '') + CEILING_LEAD_MS",
      'views/versions'
    ],
    [
      'what came home goes on to the members without its past',
      'replaced === null ? [...recent.replaced.past(record.keyId, record)] : [replaced]',
      'replaced === null ? [] : [replaced]',
      'views/retries'
    ]
  ]),
  ...rowsOf('routing/requests.ts', [
    [
      'a write that a node stored without acknowledging it is sent again as a new one',
      'if (mayBeStored(reply)) this.#unknownSinceMs ??= startedMs',
      '',
      'views/retries'
    ]
  ]),
  ...rowsOf('views/ranges.ts', [
    ['strays of a range that began anew wait for calm', 'this.#sendToLost(before)', 'void 0', 'views/strays']
  ]),
  ...rowsOf('views/holdings.ts', [
    ['the end of a view acknowledges what waits', "end('ended')", "end('enough')", 'views/committed'],
    [
      'what lay at a coordinator when its view began passes for committed',
      'holding === undefined ? this.#hasBegun :',
      'holding === undefined ? true :',
      'views/committed'
    ]
  ]),
  ...rowsOf('views/outbox.ts', [
    [
      'a member does not hear which writes were replaced on their way to it',
      'for (const write of past) waiting.replaced.push(write)',
      '',
      'views/retries'
    ]
  ]),
  ...rowsOf('views/sync.ts', [
    [
      'who takes a view over does not ask which writes were replaced',
      'for (const write of page.replaced) storage.recent.replaced.add(write, clock.now())',
      '',
      'views/retries'
    ],
    [
      'a coordinator takes in what a member holds newer, and does not ask what that replaced',
      'if (records.some(isNews)) await (pulled ??= this.#pullReplaced(peer, view))',
      '',
      'views/pasts'
    ],
    [
      'what a node handed over passes for deleted at a slow learner',
      'if (!this.knowsDeleted({ ...view, end: record.keyId })) continue',
      '',
      'views/deletions'
    ],
    [
      'who gets records by a change of view does not hear what they replaced',
      'await this.pushReplaced(peer, arc)',
      '',
      'views/pasts'
    ]
  ]),
  ...rowsOf('views/member-steps.ts', [
    [
      'nobody asks what became of the other half of a range that was split',
      'ending: ending.filter(isOpen)',
      'ending: []',
      'views/splits'
    ],
    [
      'who hears of its view too late cannot be asked what became of it',
      'ending = [...ending, ...own]',
      '',
      'views/change-steps'
    ]
  ]),
  ...rowsOf('views/claims.ts', [
    [
      'who begins a lost range anew takes what others own',
      'for (const arc of common(one, this.#own)) this.#begin(arc, one.view)',
      'this.#begin(one, one.view)',
      'views/versions'
    ],
    ['a range is begun anew though the heir of its leaver serves it', 'await this.#askHeirs(one)', '', 'views/claims'],
    [
      'a range is begun anew below the versions that its members gave',
      'unknownPast(clock.wall(), Math.max(before?.floorMs ?? 0, replica.ceilingMs))',
      '{ ...unknownPast(clock.wall()), floorMs: before?.floorMs ?? 0 }',
      'views/versions'
    ]
  ]),
  ...rowsOf('views/tombstones.ts', [
    [
      'deletions are forgotten though a disk may bring back what was lost',
      ' || clock.wall() < partedUntilMs(view)',
      '',
      'views/deletions'
    ]
  ]),
  ...rowsOf('views/serving.ts', [
    [
      'a record comes home by the word of members that have promised the next view since',
      '[coordinator.confirm(), ...(newest === undefined ? [] : [coordinator.awaitCopies(newest)])]',
      '[newest === undefined ? coordinator.confirm() : coordinator.awaitCopies(newest)]',
      'views/guards'
    ]
  ]),
  ...rowsOf('views/ranges.ts', [
    [
      'the first node of a ring that starts again takes the records of the others for deleted',
      '? unknownPast(clock.wall())',
      '? { ...unknownPast(clock.wall()), partedMs: 0 }',
      'views/deletions'
    ],
    [
      'a ring that starts again gives versions below those on its disks',
      '? unknownPast(clock.wall())',
      '? { ...unknownPast(clock.wall()), floorMs: 0 }',
      'views/versions'
    ],
    [
      'a coordinator serves on though it promised the next view',
      '.filter((_, i) => own[i]?.promised === null)',
      '',
      'views/guards',
      'the coordinator itself asks whether it is fenced'
    ]
  ]),
  ...rowsOf('views/plan-steps.ts', [
    [
      'a leaver alone knows of the view that follows on its own',
      'decidesAlone(view, facts) || next.length === 0 ?',
      'next.length === 0 ?',
      'views/plan-steps'
    ]
  ]),
  ...rowsOf('views/changer.ts', [
    [
      'a member that is left goes on alone without asking who replaced its view',
      'if (lacksMajority(this.#view, dead) &&',
      'if (false &&',
      'views/ranges'
    ]
  ]),
  ...rowsOf('views/change-steps.ts', [
    [
      'a change waits for members to come that died meanwhile',
      'isHopeless(state) ?',
      'false && isHopeless(state) ?',
      'views/change-steps'
    ],
    [
      'a view does not say that it was decided without a majority',
      'next: decided(state)',
      'next: state.next',
      'views/deletions'
    ]
  ]),
  ...rowsOf('views/member-steps.ts', [
    [
      'a member proposes for a view that is tied to another',
      'promised?.round === TIE_ROUND ? accepted?.next[0] : undefined',
      'undefined',
      'views/merges'
    ],
    ['a merged view passes for a merge that failed', 'one.epoch < to.epoch + MERGE_EPOCHS', 'true', 'views/merges']
  ]),
  ...rowsOf('views/merges.ts', [
    [
      'a view is merged that not all members have tied',
      ".every((answer) => answer?.verdict === 'granted')",
      ".every((answer) => answer?.verdict !== 'outbid')",
      'views/merges'
    ]
  ]),
  ...rowsOf('views/serving.ts', [
    [
      'a coordinator goes on while its node says goodbye',
      'for (const one of this.#coordinators) one.close()',
      '',
      'views/retirement'
    ]
  ]),
  ...rowsOf('views/lives.ts', [
    [
      'a member whose host is gone is not looked for elsewhere',
      'else await this.#askElsewhere(member)',
      '',
      'views/lives'
    ]
  ]),
  ...rowsOf('views/retirement.ts', [
    [
      'a leaver takes for granted that the others have heard of its views',
      '(answer) => answer.life === life,\n            () => false',
      '(answer) => answer.life === life,\n            () => true',
      'views/ranges'
    ]
  ])
]
