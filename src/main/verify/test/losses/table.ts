/**
 * Known ways to lose an acknowledged write, each with the rule that prevents it and a mutation that removes the rule. The
 * test runs every schedule twice: with the rule nothing is lost, and without it something is.
 */
import type * as Steps from '../../../chord/replication/view-change-steps'
import type { Coordinator, CoordinatorDeps } from '../../../chord/replication/coordinator'
import type { CommitOutcome } from '../../../chord/replication/commit-tracker'
import type { MemberLiveness } from '../../../chord/replication/member-liveness'
import type { Orphans, OrphansDeps } from '../../../chord/replication/orphans'
import type { Decommission, DecommissionDeps } from '../../../chord/replication/decommission'
import type { DataReply, RequestOf } from '../../../chord/messages'
import type { AntiEntropy } from '../../../chord/replication/anti-entropy'
import type { HandOffLog } from '../../../chord/replication/hand-off-log'
import type { View } from '../../../chord/replication/view'
import type { Incarnation } from '../../../chord/incarnation'
import type { DedupLog } from '../../../chord/records/dedup-log'
import type { Storage } from '../../../chord/records/storage'
import * as schedules from './schedules'

/** A module's exports. */
type Exports = Record<string, unknown>

export interface Loss {
  readonly name: string
  /** How the write is lost. */
  readonly how: string
  /** The rule that prevents it. */
  readonly rule: string
  /** Replacements for the exports of files under `src/main/chord`, which remove the rule. */
  readonly without: Readonly<Record<string, (original: Exports) => Exports>>
  readonly schedule: schedules.Schedule
}

type Step = typeof Steps.step

export const LOSSES: readonly Loss[] = [
  {
    name: 'L1',
    how: 'the owner acknowledges and dies before a replica has it',
    rule: 'a write is acknowledged when a majority of the view holds it',
    without: {
      'replication/coordinator': (original) => {
        const { prototype } = original.Coordinator as typeof Coordinator
        const { awaitReplicas } = prototype
        prototype.awaitReplicas = function alone(this: Coordinator, ...args): Promise<CommitOutcome> {
          void awaitReplicas.apply(this, args)
          return Promise.resolve('enough')
        }
        return original
      }
    },
    schedule: schedules.diesBeforeItSpreads
  },
  {
    name: 'L2',
    how: 'a write reaches the old owner after the range was copied to a joining node',
    rule: 'a view is accepted only when its coordinator and a majority hold everything',
    without: {
      'replication/view-change-steps': (original) => {
        const step = original.step as Step
        const hasty: Step = (state, input) => {
          const after = step(state, input)
          if (state.phase !== 'preparing' || after.state.phase !== 'pushing') return after
          const members = after.state.next.flatMap((view) => view.members)
          return members.reduce((done, to) => {
            const more = step(done.state, { type: 'pushed', to })
            return { state: more.state, effects: [...done.effects, ...more.effects] }
          }, after)
        }
        return { ...original, step: hasty }
      }
    },
    schedule: schedules.writtenBehindACopy
  },
  {
    name: 'L3',
    how: 'a leaving node is gone before other nodes hold its records',
    rule: 'a node leaves when no view needs it any more',
    without: {
      'replication/decommission': (original) => {
        class Hasty extends (original.Decommission as typeof Decommission) {
          readonly #membership: DecommissionDeps['membership']

          constructor(deps: DecommissionDeps) {
            super(deps)
            this.#membership = deps.membership
          }

          override async leave(): ReturnType<Decommission['leave']> {
            this.#membership.enter('leaves')
            await this.#membership.farewell()
            return { complete: true, handedOver: 0, keysAtRisk: 0, stays: false }
          }
        }
        return { ...original, Decommission: Hasty }
      }
    },
    schedule: schedules.allHoldersLeave
  },
  {
    name: 'L4',
    how: 'two nodes both believe that they own the key',
    rule: 'a coordinator answers when a majority has confirmed its view since the request arrived',
    without: {
      'replication/coordinator': (original) => {
        class Sure extends (original.Coordinator as typeof Coordinator) {
          readonly #storage: Storage

          constructor(view: View, deps: CoordinatorDeps) {
            super(view, deps)
            this.#storage = deps.storage
          }

          override read({ keyId, key }: RequestOf<'read'>): Promise<DataReply> {
            return Promise.resolve(this.#storage.read(keyId, key))
          }
        }
        return { ...original, Coordinator: Sure }
      }
    },
    schedule: schedules.twoOwners
  },
  {
    name: 'L5',
    how: 'the last writer wins by a clock that is behind',
    rule: 'a version is above the one that the key has, whatever the clock says',
    without: {
      'records/records': (original) => ({
        ...original,
        nextVersion: (writer: string, wallMs: number) => ({ wallMs, counter: 0, writer })
      })
    },
    schedule: schedules.clockGoesBack
  },
  {
    name: 'L6a',
    how: 'a deleted key comes back after its tombstone was removed',
    rule: 'a view records its tombstone horizon, and an unknown record older than that is rejected',
    without: {
      'replication/tombstones': (original) => ({ ...original, isForgotten: () => false }),
      'records/storage': (original) => {
        ;(original.Storage as typeof Storage).prototype.forgot = () => {}
        return original
      }
    },
    schedule: schedules.deletedBehindADisk
  },
  {
    name: 'L6d',
    how: 'all nodes restart, one with a replica of a deleted key whose tombstone was removed',
    rule: 'a store saves the tombstone horizon for as long as it has its records',
    without: {
      'records/storage': (original) => {
        const { prototype } = original.Storage as typeof Storage
        const { storeReplica } = prototype
        prototype.storeReplica = function forgetful(this: Storage, record): ReturnType<Storage['storeReplica']> {
          this.store.forgotten = []
          return storeReplica.call(this, record)
        }
        return original
      }
    },
    schedule: schedules.allStartAgain
  },
  {
    name: 'L6b',
    how: 'a tombstone is removed before every member holds it',
    rule: 'tombstones are removed only when all members are in sync',
    without: {
      'replication/anti-entropy': (original) => {
        ;(original.AntiEntropy as typeof AntiEntropy).prototype.differing = () => Promise.resolve([])
        return original
      }
    },
    schedule: schedules.deletedBehindAMember
  },
  {
    name: 'L6c',
    how: 'a deleted key comes back from a replica that was away',
    rule: 'a deletion is a record with a version, stored and replicated like any other',
    without: {
      'records/storage': (original) => {
        const { prototype } = original.Storage as typeof Storage
        const { write, storeReplica } = prototype
        prototype.write = function forgetful(this: Storage, request): ReturnType<Storage['write']> {
          const reply = write.call(this, request)
          if (request.deleted) this.store.delete(request.keyId, request.key)
          return reply
        }
        prototype.storeReplica = function forgetful(this: Storage, record): ReturnType<Storage['storeReplica']> {
          const stored = storeReplica.call(this, record)
          if (record.deleted) this.store.delete(record.keyId, record.key)
          return stored
        }
        return original
      }
    },
    schedule: schedules.deletedBehindOne
  },
  {
    name: 'L7',
    how: 'replica sets shift after joins, and an old replica drops what no new one holds',
    rule: 'an orphan is handed off to its coordinator before it is dropped',
    without: {
      'replication/orphans': (original) => {
        class Careless extends (original.Orphans as typeof Orphans) {
          readonly #deps: OrphansDeps

          constructor(deps: OrphansDeps) {
            super(deps)
            this.#deps = deps
          }

          override handOff(): Promise<boolean> {
            const { storage, replica, self } = this.#deps
            for (const record of [...storage.store.range(self.id, self.id)])
              if (replica.acceptorAt(record.keyId) === undefined) storage.drop(record, 'handed-off')
            return Promise.resolve(true)
          }
        }
        return { ...original, Orphans: Careless }
      }
    },
    schedule: schedules.replicasShift
  },
  {
    name: 'L8',
    how: 'a delayed message overwrites newer data',
    rule: 'a record is never replaced by an older one',
    without: {
      'records/storage': (original) => {
        const { prototype } = original.Storage as typeof Storage
        const { storeReplica } = prototype
        prototype.storeReplica = function asItComes(this: Storage, record): ReturnType<Storage['storeReplica']> {
          const stored = storeReplica.call(this, record)
          this.store.set(record)
          return stored
        }
        return original
      }
    },
    schedule: schedules.lateMessage
  },
  {
    name: 'L9',
    how: 'a node restarts empty and still counts in a quorum',
    rule: 'a member is one incarnation of a node',
    without: {
      incarnation: (original) => ({ ...original, sameIncarnation: (a: Incarnation, b: Incarnation) => a.id === b.id }),
      'replication/member-liveness': (original) => {
        ;(original.MemberLiveness as typeof MemberLiveness).prototype.isDead = () => false
        return original
      }
    },
    schedule: schedules.startsAgainEmpty
  },
  {
    name: 'L10',
    how: "a client's retry is applied twice",
    rule: 'recently replaced writes are remembered, and travel with the records',
    without: {
      'records/dedup-log': (original) => {
        ;(original.DedupLog as typeof DedupLog).prototype.find = () => undefined
        return original
      }
    },
    schedule: schedules.retried
  },
  {
    name: 'L11',
    how: 'a node hands records off, regains their range, and treats their absence as deletion',
    rule: 'a node that handed records to another lineage collects them again, and resets the tombstone horizon',
    without: {
      'replication/hand-off-log': (original) => {
        ;(original.HandOffLog as typeof HandOffLog).prototype.hasGap = () => false
        return original
      }
    },
    schedule: schedules.regainsARange
  }
]
