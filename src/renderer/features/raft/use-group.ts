import { useEffect, useMemo } from 'react'
import { currentGroups, type GroupState, inGroup } from '../../../shared/model/services/raft-members'
import { useLab } from '../../state/window/lab'
import { createStore, useStore } from '../../ui/store'
import { type GroupFigure, groupFigure } from './group-figure'

/** The name of the displayed group. An election in another group must not change where commands go. */
const shownGroup = createStore('')

export function showGroup(name: string): void {
  shownGroup.update(() => name)
}

/** The Raft groups of the displayed ring, and the one to show; null if there is none. */
export function useGroup(): { group: GroupFigure | null; name: string; all: readonly GroupState[] } {
  const nodes = useLab((lab) => lab.nodes)
  const wanted = useStore(shownGroup, (name) => name)
  const shown = useMemo(() => {
    const all = currentGroups(nodes)
    const name = (all.find((one) => one.name === wanted) ?? all[0])?.name ?? ''
    return { group: groupFigure(nodes, inGroup(nodes, name)), name, all }
  }, [nodes, wanted])
  useEffect(() => showGroup(shown.name), [shown.name])
  return shown
}
