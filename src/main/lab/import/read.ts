/**
 * The lab's CPU-heavy jobs: parsing, exporting and running forks. They are plain functions, so a worker can run them.
 */
import { derivedAfter, NOTHING_DERIVED } from '../../../shared/model/older-rings'
import type { LabState } from '../../../shared/model/types'
import type { Snapshot } from '../../../shared/formats/snapshot'
import { jsonParts } from '../../../shared/formats/json-parts'
import { readJson } from '../../util/json'
import { hashId } from '../../rpc/wire/hash'
import type { ForkResult } from '../../../shared/api/fork'
import { type ForkPlan, runFork } from '../fork/fork'
import { changeOf } from '../../recorder/checksum'
import { Recording } from '../../recorder/recording'
import { type ReadRecording, readLines, splitRecord } from '../../recorder/recording-lines'
import { type SpanRequest, writeSpan, type WrittenPart } from '../../recorder/exports/formats'
import { readSnapshot, withOwners } from '../../recorder/snapshot'
import { readSavedRun } from '../history/run-folder'
import { type RingPlan, planOf } from '../ring/ring-plan'
import { snapshotState } from '../state/snapshot-state'
import { type KeyEntries, parseEntries } from './entries'

/** The request and result of each kind of job. */
export interface Reads {
  /** Entries to import. */
  entries: { request: { format: 'json' | 'csv'; text: string }; result: KeyEntries }
  /** A snapshot to view. */
  snapshot: { request: { text: string }; result: SnapshotRead }
  /** The same for windows, as chunks of JSON that pass through without being parsed again. */
  written: { request: { text: string }; result: SnapshotWritten }
  /** The recording of an earlier run, from its folder. */
  run: { request: { folder: string }; result: ReadRecording }
  /** A fork to run. */
  fork: { request: ForkPlan; result: Omit<ForkResult, 'real'> }
  /** A span of a recording to export. Its text is emitted in parts. */
  span: { request: SpanRequest; result: { mime: string; ending: string } }
  /** A snapshot as the plan of a ring. Remaining TTLs count from the wall time `nowMs`. */
  plan: { request: { text: string; nowMs: number }; result: RingPlan }
}

export interface SnapshotRead {
  snapshot: Snapshot
  state: LabState
  record: ReadRecording | null
  /** Set if the snapshot was modified after it was written. */
  warning?: string
}

type SnapshotWritten = Omit<SnapshotRead, 'snapshot' | 'state'> & { snapshot: string[]; state: string[] }

export type ReadKind = keyof Reads

type Awaitable<T> = T | Promise<T>

/** Receives each part of an export as it is written. */
export type PartListener = (part: WrittenPart) => void

const READERS: {
  [K in ReadKind]: (request: Reads[K]['request'], onPart: PartListener) => Awaitable<Reads[K]['result']>
} = {
  fork: (plan) => runFork(plan),
  span: writeSpan,
  entries: ({ format, text }) => parseEntries(format, text),
  snapshot: ({ text }) => readWhole(text),
  written: ({ text }) => {
    const { snapshot, state, ...rest } = readWhole(text)
    return { ...rest, snapshot: [...jsonParts(snapshot)], state: [...jsonParts(state)] }
  },
  run: ({ folder }) => readSavedRun(folder),
  plan: ({ text, nowMs }) => planOf(readSnapshot(readJson(splitRecord(text).document).value, hashId), nowMs)
}

function readWhole(text: string): SnapshotRead {
  const { document, record } = splitRecord(text)
  const { value } = readJson(document)
  const snapshot = readSnapshot(value, hashId)
  const read = record === null ? null : withEarlierEvents(readLines(record, snapshot.lab), snapshot)
  const warning = changeOf(value)
  // A document that was edited no longer agrees with its recording.
  const state = (warning === undefined ? recordedState(snapshot, read) : null) ?? snapshotState(snapshot)
  return {
    snapshot: withDerivedOwners(snapshot, state),
    state,
    record: read,
    ...(warning === undefined ? {} : { warning })
  }
}

function withEarlierEvents(read: ReadRecording, { events }: Snapshot): ReadRecording {
  const afterSeq = read.blocks[0]?.bounds.afterSeq ?? 0
  const earlier = events.filter(({ seq }) => seq <= afterSeq)
  return { ...read, before: derivedAfter(NOTHING_DERIVED, earlier) }
}

/** An older document names no owners. Its checksum would not cover them, so the result has none. */
function withDerivedOwners(snapshot: Snapshot, state: LabState): Snapshot {
  if (snapshot.keys.every(({ owner }) => owner !== undefined)) return snapshot
  const { sum: _, ...rest } = snapshot
  return { ...rest, keys: withOwners(snapshot.keys, state) }
}

/** The state of the document's moment, from the recording that follows it. Null if that lacks the moment. */
function recordedState({ lab: { atMs, seq } }: Snapshot, read: ReadRecording | null): LabState | null {
  if (read === null || read.blocks.length === 0) return null
  const { state } = Recording.ofBlocks(read.blocks, read.before).at(atMs)
  // The block of that moment may be damaged.
  return state.seq >= seq && state.atMs <= atMs ? { ...state, atMs } : null
}

/** Parses or exports a text, or runs a fork. Throws if the input is invalid. */
export async function read<K extends ReadKind>(
  kind: K,
  request: Reads[K]['request'],
  onPart: PartListener = () => undefined
): Promise<Reads[K]['result']> {
  return READERS[kind](request, onPart)
}
