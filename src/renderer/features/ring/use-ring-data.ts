/** Everything that the stage reads from the window's store. */
import { useEffect, useMemo, useRef, useState } from 'react'
import type { BehindView, LookupView, NodeView, SideView } from '../../../shared/model'
import type { Id } from '../../../shared/ids'
import { useIsRaftView } from '../../state/use-raft-view'
import { viewOf } from '../../state/key-view'
import { isPast, labNowMs, useLab, usePreference, useSelection, useShownLookup, useWindow } from '../../state/lab'
import { hasEnded, isOnRing, membersOf } from '../../state/members'
import { useLatestNarrative } from '../../state/narrative'
import type { Labels, Layers, Spacing } from '../../state/preferences'
import { farthestPath } from '../../state/text/lookups'
import { behindById } from '../../state/text/node-status'
import type { Heir } from '../../picture/figure/ring-model'
import { type RingNode, ringNodes } from '../../picture/figure/ring-node'

export interface RingData {
  loaded: boolean
  nodes: readonly RingNode[]
  behind: ReadonlyMap<Id, BehindView>
  density: readonly number[]
  bits: number
  selected: Id | null
  chosen: ReadonlySet<Id>
  holders: ReadonlySet<Id>
  hovered: Id | null
  lookup: LookupView | null
  heir: Heir | null
  sides: readonly SideView[]
  layers: Layers
  labels: Labels
  spacing: Spacing
  /** Lab time, precise enough for the ages in the labels. */
  atMs: number
}

/** Everything that the static picture depends on. */
export function useRingData(): RingData {
  const views = useLab(membersOf)
  const bits = useLab((lab) => lab.settings.bits)
  const loaded = useLab((lab) => lab.loaded)
  const behindList = useLab((lab) => lab.health.behind)
  const density = useLab((lab) => lab.density)
  const previous = useRef<readonly RingNode[]>([])
  const all = useMemo(() => ringNodes(views, bits, previous.current), [views, bits])
  useEffect(() => {
    previous.current = all
  }, [all])
  const atMs = useFailureClock(all)
  const nodes = useStillThere(all, atMs)
  const isRaft = useIsRaftView()
  const behind = useMemo(() => behindById(isRaft ? [] : behindList), [behindList, isRaft])
  const heir = useHeir(atMs)
  const layers = usePreference('layers')
  const selection = useSelection()
  return {
    loaded,
    nodes,
    behind,
    density,
    bits,
    selected: selection?.kind === 'node' ? selection.id : null,
    chosen: useWindow((state) => state.chosen),
    holders: useHolders(views),
    hovered: useWindow((state) => state.hovered),
    lookup: useRoute(),
    heir: isRaft ? null : heir,
    sides: useLab((lab) => lab.health.sides ?? NO_SIDES),
    layers: isRaft ? NO_LAYERS : layers,
    labels: usePreference('labels'),
    spacing: usePreference('spacing'),
    atMs
  }
}

/** The path of the displayed request. */
function useRoute(): LookupView | null {
  const lookup = useShownLookup()
  return useMemo(() => (lookup === null ? null : farthestPath(lookup)), [lookup])
}

/** The node that recently took over from a departed one. The object changes only when the nodes do. */
function useHeir(atMs: number): Heir | null {
  const narrative = useLatestNarrative()?.narrative
  const isRecent = narrative !== undefined && atMs - narrative.atMs < HEIR_SHOWN_MS
  const last = isRecent && 'departures' in narrative ? narrative.departures.at(-1) : undefined
  const [id, of] = last === undefined || last.end === 'back' ? [null, ''] : [last.heir, last.node]
  return useMemo(() => (id === null ? null : { id, of }), [id, of])
}

const NO_LAYERS: Layers = {
  fingers: false,
  successors: false,
  predecessors: false,
  keys: false,
  traffic: false,
  maintenance: false,
  arcs: false,
  copies: false
}
const HEIR_SHOWN_MS = 15_000
const NO_SIDES: readonly SideView[] = []
/** Omits the nodes that ended a while ago. */
function useStillThere(nodes: readonly RingNode[], atMs: number): readonly RingNode[] {
  const gone = nodes
    .filter((node) => !isOnRing(node, atMs))
    .map(({ id }) => id)
    .join(' ')
  return useMemo(() => {
    if (gone === '') return nodes
    const ids = new Set(gone.split(' '))
    return nodes.filter(({ id }) => !ids.has(id))
  }, [nodes, gone])
}

/** The nodes that hold replicas of the selected key. */
function useHolders(nodes: readonly Pick<NodeView, 'views'>[]): ReadonlySet<Id> {
  const selection = useSelection()
  const keyId = selection?.kind === 'key' ? selection.id : null
  const ids =
    keyId === null
      ? ''
      : (viewOf(nodes, keyId)
          ?.members.map((one) => one.id)
          .join(' ') ?? '')
  return useMemo(() => new Set(ids === '' ? [] : ids.split(' ')), [ids])
}

/**
 * The displayed time. It ticks only while a label shows the age of a failure: ten times a second at first, then once a
 * second up to a minute. In the past it follows the displayed moment.
 */
function useFailureClock(nodes: readonly RingNode[]): number {
  const [now, setNow] = useState(labNowMs)
  const pastMs = useWindow((state) => (isPast(state) ? labNowMs(state) : null))
  const isFixed = pastMs !== null
  const newest = nodes.reduce(
    (latest, node) => (hasEnded(node) || node.state === 'hung' ? Math.max(latest, node.sinceMs) : latest),
    -Infinity
  )
  useEffect(() => {
    if (isFixed) return
    let timer: ReturnType<typeof setTimeout> | undefined
    const tick = (): void => {
      const at = labNowMs()
      setNow(at)
      const age = at - newest
      if (age <= 61_000) timer = setTimeout(tick, age < 10_000 ? 100 : 1_000)
    }
    tick()
    return () => clearTimeout(timer)
  }, [newest, isFixed])
  return pastMs ?? now
}
