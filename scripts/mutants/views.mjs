/** Mutants of replication. */
import { rowsOf } from './rows.mjs'

export const VIEWS = [
  ...rowsOf('replication/coordinator.ts', [
    [
      'an ending view does not report that it stored the write',
      "return 'stored'",
      'return null',
      'test/replication/retries'
    ],
    [
      'the first write of a turn is replicated alone',
      'pause(clock, 0).then(task)',
      'Promise.resolve().then(task)',
      'replication/replication-queue'
    ],
    [
      'a write is read before a majority holds it',
      'if (held === undefined || this.#commits.isCommitted(held)) return',
      'return',
      'test/replication/guards'
    ],
    [
      'a record is committed by members that have since promised the next view',
      "if ((await this.#sendRecords(member, [], []))?.verdict === 'granted') this",
      'this',
      'test/replication/guards',
      'a coordinator whose members promised another proposer is fenced soon, and answers nothing'
    ],
    [
      'a version exceeds the ceiling because the clock of the previous writer was ahead',
      '(nextMs = storage.nextWallMs(request.keyId, request.key,',
      "(nextMs = storage.nextWallMs('', '',",
      'test/replication/versions'
    ],
    [
      'versions run further ahead with each change of a view',
      'storage.issuedMs + 1',
      "storage.nextWallMs('', '') + CEILING_LEAD_MS",
      'test/replication/versions'
    ],
    [
      'an orphan is replicated without its deduplication history',
      'replaced === null ? [...recent.replaced.past(record.keyId, record)] : [replaced]',
      'replaced === null ? [] : [replaced]',
      'test/replication/retries'
    ]
  ]),
  ...rowsOf('replication/ceiling-notices.ts', [
    [
      'a neighbour counts as told once the ceiling is sent',
      'for (const id of due) {',
      'for (const id of due) {\n      acknowledged.add(id)',
      'test/replication/versions'
    ]
  ]),
  ...rowsOf('routing/requests.ts', [
    [
      'a write that a node stored without acknowledging it is sent again as a new one',
      'if (mayBeStored(reply)) this.#maybeStoredSinceMs ??= sentMs',
      '',
      'test/replication/retries'
    ]
  ]),
  ...rowsOf('replication/range-manager.ts', [
    [
      'orphans of a restarted range wait until the ring is quiet',
      'this.#handOffAfterLoss(before)',
      'void 0',
      'replication/orphans'
    ]
  ]),
  ...rowsOf('replication/commit-tracker.ts', [
    ['the end of a view acknowledges pending writes', "end('ended')", "end('enough')", 'test/replication/committed'],
    [
      'records inherited from the previous view count as committed',
      'progress === undefined ? this.#isInheritedCommitted :',
      'progress === undefined ? true :',
      'test/replication/committed'
    ]
  ]),
  ...rowsOf('replication/replication-queue.ts', [
    [
      'a member is not sent the writes that were replaced in its queue',
      'for (const write of past) queued.replaced.push(write)',
      '',
      'test/replication/retries'
    ]
  ]),
  ...rowsOf('replication/anti-entropy.ts', [
    [
      'a new coordinator does not fetch the replaced writes',
      'for (const write of page.replaced) storage.recent.replaced.add(write, clock.now())',
      '',
      'test/replication/retries'
    ],
    [
      'a coordinator pulls a newer record without the writes that it replaced',
      'await this.#pullReplaced(member.id, { start: idBefore(first), end: last })',
      '',
      'test/replication/pasts'
    ],
    [
      'a proposer pulls records from the disk of a restarted member',
      'if (reply.life !== life) throw',
      'if (false) throw',
      'test/replication/pasts'
    ],
    [
      'a slow learner treats handed-off records as deleted',
      'if (!this.knowsDeleted({ ...view, end: record.keyId })) continue',
      '',
      'test/replication/deletions'
    ],
    [
      'a new member receives records without the writes that they replaced',
      'await this.pushReplaced(peer, arc)',
      '',
      'test/replication/pasts'
    ]
  ]),
  ...rowsOf('replication/acceptor-steps.ts', [
    [
      'the other half of a split range is never queried',
      'ending: ending.filter(isOpen)',
      'ending: []',
      'test/replication/splits'
    ],
    [
      'a member that learns of its view late cannot report how it ended',
      'ending = [...ending, ...joined]',
      'ending = [...ending]',
      'replication/view-change-steps'
    ]
  ]),
  ...rowsOf('replication/takeover-queries.ts', [
    ['the ring of a suspect is not searched', ' || objects(named, named)', '', 'test/replication/unknown-range'],
    [
      'the suspects of other nodes are not searched',
      'if (around) named.push(...around.suspects)',
      '',
      'test/replication/unknown-range'
    ],
    [
      'a node that restarts a lost range claims arcs of other owners',
      'within(common(one, this.#range.arc))',
      'within([one])',
      'test/replication/versions'
    ],
    [
      'a range is restarted while a silent node may know a newer view',
      'else if (!(await search.search(view))) return false',
      '',
      'test/replication/outdated-view'
    ],
    [
      'a range is restarted although the successor of the node that left serves it',
      'await this.#queryNextHolders(one)',
      '',
      'replication/takeover'
    ]
  ]),
  ...rowsOf('replication/takeover.ts', [
    [
      'a range is restarted below the versions that its members issued',
      'unknownPast(clock.wall(), Math.max(before?.floorMs ?? 0, replica.ceilingMs))',
      '{ ...unknownPast(clock.wall()), floorMs: before?.floorMs ?? 0 }',
      'test/replication/versions'
    ]
  ]),
  ...rowsOf('replication/tombstones.ts', [
    [
      'deletions are forgotten though a disk may bring back what was lost',
      ' || clock.wall() < forkExpiryMs(view)',
      '',
      'test/replication/deletions'
    ]
  ]),
  ...rowsOf('replication/request-router.ts', [
    [
      'an orphan is acknowledged by members that have since promised the next view',
      '[coordinator.confirm(), ...(newest === undefined ? [] : [coordinator.awaitReplicas(newest)])]',
      '[newest === undefined ? coordinator.confirm() : coordinator.awaitReplicas(newest)]',
      'test/replication/guards'
    ]
  ]),
  ...rowsOf('replication/range-manager.ts', [
    [
      'the first node of a ring that starts again takes the records of the others for deleted',
      '? unknownPast(clock.wall())',
      '? { ...unknownPast(clock.wall()), forkedAtMs: 0 }',
      'test/replication/deletions'
    ],
    [
      'a ring that starts again gives versions below those on its disks',
      '? unknownPast(clock.wall())',
      '? { ...unknownPast(clock.wall()), floorMs: 0 }',
      'test/replication/versions'
    ],
    [
      'a coordinator keeps serving although it promised the next view',
      '.filter((_, i) => coordinated[i]?.promised === null)',
      '',
      'test/replication/guards',
      'the coordinator itself asks whether it is fenced'
    ]
  ]),
  ...rowsOf('replication/plan-steps.ts', [
    [
      'only the leaving node knows the view that replaces its own',
      'decidesAlone(view, input) || next.length === 0 ?',
      'next.length === 0 ?',
      'replication/plan-steps'
    ]
  ]),
  ...rowsOf('replication/view-change.ts', [
    [
      'the last member continues alone without checking for a newer view',
      "if (needed !== 'none' &&",
      'if (false &&',
      'replication/range-manager'
    ],
    [
      'survivors decide while a silent node may know a newer view',
      'if (!isRuledOut) return this.#giveUp()',
      '',
      'test/replication/outdated-view'
    ],
    [
      "a proposer that completes another's proposal treats its missing records as deleted",
      'this.#state.best === null ? view :',
      'true ? view :',
      'test/replication/absent-records'
    ]
  ]),
  ...rowsOf('replication/orphans.ts', [
    [
      'a node drops records without learning the view that took them',
      '    replica.install(views)\n',
      '',
      'test/replication/absent-records'
    ],
    [
      'a hand-off to one half of a split range drops the other half',
      'inArc(view.start, record.keyId, view.end) &&',
      '',
      'test/replication/absent-records'
    ]
  ]),
  ...rowsOf('replication/replica.ts', [
    [
      'a coordinator serves a range whose records it handed to another lineage',
      'this.coordinates(one) && this.handOffs.hasGap(one.view)',
      'false',
      'test/replication/absent-records'
    ],
    [
      'a member acknowledges a record that it ignores',
      'if (ignored !== undefined) {',
      'if (false) {',
      'test/replication/absent-records'
    ]
  ]),
  ...rowsOf('replication/view-change-steps.ts', [
    [
      'a view change waits for new members that have died',
      'isHopeless(state) ?',
      'false && isHopeless(state) ?',
      'replication/view-change-steps'
    ],
    [
      'a view does not record that it was decided without a majority',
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
    ['a merged view counts as a failed merge', 'one.epoch < to.epoch + MERGE_EPOCHS', 'true', 'replication/merges']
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
      'a coordinator keeps serving while its node announces its leave',
      'for (const one of this.#coordinators) one.close()',
      '',
      'replication/decommission'
    ]
  ]),
  ...rowsOf('replication/member-liveness.ts', [
    [
      'a member whose host is gone is not looked for elsewhere',
      'else await this.#pingElsewhere(member)',
      '',
      'replication/member-liveness'
    ]
  ]),
  ...rowsOf('replication/decommission.ts', [
    [
      'a leaving node assumes that the other members know its views',
      '(answer) => answer.life === life,\n            () => false',
      '(answer) => answer.life === life,\n            () => true',
      'replication/range-manager'
    ]
  ])
]
