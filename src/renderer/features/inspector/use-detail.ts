import { useEffect, useMemo, useRef, useState } from 'react'
import type { NodeDetail } from '../../../shared/api/responses'
import type { Id } from '../../../shared/ring/ids'
import type { NodeView } from '../../../shared/model/types'
import type { Answer } from '../../state/queries/session'
import { pastLab, useLab, useWindow } from '../../state/window/lab'
import { nodeDetail } from '../../state/queries/sources'
import type { LabView } from '../../state/model/lab-view'
import { detailFrom } from '../../state/model/truth'

export type Detail =
  | { state: 'loading' }
  | { state: 'known'; detail: NodeDetail }
  | { state: 'failed'; message: string; last: NodeDetail | null }

const REFRESH_MS = 250

/** A node's pointers and their correct values. Fetched again when the ring changes, at most a few times a second. */
export function useNodeDetail(id: Id): Detail {
  const node = useLab((lab) => lab.byId.get(id))
  const health = useLab((lab) => lab.health)
  const past = useWindow(pastLab)
  const [known, setKnown] = useState<{ id: Id; detail: Detail }>({ id, detail: { state: 'loading' } })
  const changed = useRef(true)
  useEffect(() => {
    changed.current = true
  }, [node, health, past])
  useEffect(() => {
    let current = true
    const read = async () => {
      if (!changed.current) return
      changed.current = false
      const answer = await nodeDetail(id)
      if (current)
        setKnown((before) => ({ id, detail: settled(answer, before.id === id ? lastOf(before.detail) : null) }))
    }
    changed.current = true
    void read()
    const timer = setInterval(() => void read(), REFRESH_MS)
    return () => {
      current = false
      clearInterval(timer)
    }
  }, [id, past])
  return known.id === id ? known.detail : { state: 'loading' }
}

const hasSameMembers = (a: readonly NodeView[], b: readonly NodeView[]): boolean =>
  a.length === b.length && a.every(({ id, state }, index) => id === b[index]?.id && state === b[index].state)

/**
 * A running node's correct pointers, computed in the window so that its tables are drawn with the click. Null if only
 * the lab can tell, as in a ring with nodes that it does not run.
 */
export function useLocalDetail(node: NodeView): NodeDetail | null {
  const nodes = useLab((lab) => lab.nodes, hasSameMembers)
  const bits = useLab((lab) => lab.settings.bits)
  const successors = useLab((lab) => lab.settings.successors)
  const isKnown = useLab((lab) => node.state === 'running' && lab.health.live > 1 && !hasOtherNodes(lab))
  return useMemo(
    () => (isKnown ? detailFrom(nodes, node, successors, bits) : null),
    [isKnown, nodes, node, successors, bits]
  )
}

/** Every run of nodes that the lab does not list ends with the predecessor of one that it lists. */
const hasOtherNodes = ({ health, nodes, byId }: LabView): boolean =>
  health.strangers !== undefined ||
  nodes.some(({ state, predecessor }) => state === 'running' && !byId.has(predecessor))

function settled(answer: Answer<'node.detail'>, last: NodeDetail | null): Detail {
  return answer.ok ? { state: 'known', detail: answer.value } : { state: 'failed', message: answer.error.message, last }
}

/** The last known values, however old. */
export function lastOf(detail: Detail): NodeDetail | null {
  return detail.state === 'known' ? detail.detail : detail.state === 'failed' ? detail.last : null
}
