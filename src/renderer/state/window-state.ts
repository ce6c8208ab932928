/** What the window itself knows: the lab, what is selected, how it is shown. */
import type { Consistencies } from '../controls/consistency'
import type { ConnectionStatus } from '../../shared/api/contract'
import type { Recorded } from '../../shared/events'
import type { Id } from '../../shared/ids'
import type { LookupView } from '../../shared/model'
import type { Moment, OpenedRecording } from '../../shared/recording/types'
import type { ServiceName } from '../../shared/services'
import type { SettingsView } from '../../shared/api/settings'
import type { Snapshot } from '../../shared/formats/snapshot'
import { type Choice, NO_CHOICE } from './multi-select'
import { EMPTY_LAB, type LabView } from './lab-view'
import { DEFAULT_PREFERENCES, type Preferences } from './preferences'
import type { Toast } from './toasts'

/** The one thing that the inspector explains. */
export type Selection =
  | { kind: 'node'; id: Id }
  | { kind: 'key'; key: string; id: Id }
  | { kind: 'lookup'; lookup: LookupView }
  | { kind: 'event'; event: Recorded }

/** What the inspector stays with: something of the ring, or the panel of a protocol beside it. */
export type Pinned = Selection | { kind: 'service'; service: ServiceName }

/** What a context menu is about. `arc`: a bare place on the ring, `id` is the identifier there. */
export type MenuTarget = { kind: 'node'; id: Id } | { kind: 'arc'; id: Id } | { kind: 'key'; key: string }

export interface ContextMenu {
  x: number
  y: number
  target: MenuTarget
}

/** A snapshot file, or the record of an earlier run, opened read-only. `text` is what `snapshot.restore` takes. */
export interface OpenSnapshot {
  fileName: string
  text: string
  snapshot: Snapshot
  /** The record behind it, in which one goes back as in the living one; null where it shows one moment. */
  record: OpenedRecording | null
  /** The document has changed since it was written. */
  isChanged: boolean
  lab: LabView
}

/** A moment of the record that is shown instead of the present, read-only. */
export interface Rewound {
  /** The lab as it was, the events before that moment included. */
  lab: LabView
  /** The moment, ms of lab time: between two changes it lies after the first one. */
  atMs: number
  /** `coarse`: of this stretch only one moment is kept, and that is what is shown. */
  detail: Moment['detail']
  /** How fast it is played forward, 1 as it was; null while it stands. */
  rate: number | null
  /** Right end of the lanes, ms of lab time: they stand still while one looks back. */
  lanesToMs: number
}

/** A record that was opened: `of` is its name in requests. */
export interface OpenedName {
  of: string
  fileName: string
}

/** A moment that somebody wants to find again. */
export interface Bookmark {
  atMs: number
  name: string
}

export type InspectorTab = 'node' | 'keys' | 'rpcs' | 'history'
export type RequestOp = 'put' | 'get' | 'delete'

/** A question that must be answered before something is destroyed. */
export interface Confirmation {
  title: string
  text: string
  verb: string
  run: () => void
  /** What closing the question means; "Cancel" where it is left out. */
  close?: string
  /** A way forward that destroys nothing. */
  other?: { verb: string; run: () => void }
}

export type Sheet =
  | 'add-many'
  | 'add-at'
  | 'attach'
  | 'choose'
  | 'generate'
  | 'import'
  | 'latency'
  | 'keys-help'
  | 'palette'
  | 'settings'
  | 'invariants'
  | 'records'
  | 'request'
  | null

/** The request form, kept here so that shortcuts and menus can fill it. */
export interface RequestForm {
  op: RequestOp
  /** Null: a node that the lab chooses. */
  from: Id | null
  key: string
  value: string
  encoding: 'text' | 'base64' | 'file'
  file: { name: string; base64: string; size: number } | null
  ttl: string
  /** Null: what the lab's settings say. */
  consistency: Consistencies | null
}

/** How the last request went. */
export type ShownRequest =
  | { state: 'idle' }
  | { state: 'running'; startedAtMs: number }
  | { state: 'done'; lookup: LookupView; value: { encoding: 'utf8' | 'base64'; data: string } | null }
  /** `isInDoubt`: nobody can say whether it took effect. */
  /** `afterSeq`: the newest event that was there when it answered. */
  | { state: 'failed'; message: string; isInDoubt?: boolean; afterSeq: number }

export interface WindowState {
  live: LabView
  snapshot: OpenSnapshot | null
  rewound: Rewound | null
  /** The moment whose fork fills the body of the window, ms of lab time. */
  fork: { atMs: number } | null
  /** The trace that the drawer shows; null for the newest one. */
  trace: number | null
  bookmarks: readonly Bookmark[]
  /** Records that were opened and are still at hand in the lab, by their names, the newest last. */
  records: readonly OpenedName[]
  connection: ConnectionStatus | { state: 'connecting' }
  selection: Selection | null
  /** Several nodes at once, for what is done to all of them; the selected one is where the choice began. */
  chosen: Choice
  /** While set, the inspector stays with it whatever is selected. */
  pinned: Pinned | null
  /** The lookup whose path lies on the ring. */
  shownLookup: LookupView | null
  hovered: Id | null
  contextMenu: ContextMenu | null
  sheet: Sheet
  confirmation: Confirmation | null
  /** Where the dialog "At a chosen id" begins. */
  addAtId: string
  inspectorTab: InspectorTab
  request: RequestForm
  outcome: ShownRequest
  nodeFilter: string
  toasts: readonly Toast[]
  preferences: Preferences
  /** What the lab keeps between runs; null until it answered. */
  settings: SettingsView | null
  /** One's own ring is on its way back. */
  isReturning: boolean
}

export const EMPTY_REQUEST: RequestForm = {
  op: 'get',
  from: null,
  key: '',
  value: '',
  encoding: 'text',
  file: null,
  ttl: '',
  consistency: null
}

/** The window before anything arrived. */
export function initialWindow(preferences: Preferences = DEFAULT_PREFERENCES): WindowState {
  return {
    live: EMPTY_LAB,
    snapshot: null,
    rewound: null,
    fork: null,
    trace: null,
    bookmarks: [],
    records: [],
    connection: { state: 'connecting' },
    selection: null,
    chosen: NO_CHOICE,
    pinned: null,
    shownLookup: null,
    hovered: null,
    contextMenu: null,
    sheet: null,
    confirmation: null,
    addAtId: '',
    inspectorTab: 'node',
    request: EMPTY_REQUEST,
    outcome: { state: 'idle' },
    nodeFilter: '',
    toasts: [],
    preferences,
    settings: null,
    isReturning: false
  }
}
