/** The key that the window suggests for a first get, and a node from which that get has a path worth watching. */
import { useEffect } from 'react'
import type { KeyRow } from '../../../shared/api/responses'
import type { Id } from '../../../shared/ids'
import { useLab, windowStore } from '../window/lab'
import type { LabView } from '../model/lab-view'
import { keyPage } from './sources'
import { createStore, useStore } from '../../ui/store'
import { successorOf } from '../model/truth'

const example = createStore<{ of: string; row: KeyRow | null }>({ of: '', row: null })

/** An existing key to suggest to the user; null if there is none. */
export function useExampleKey(): string | null {
  const of = useLab((lab) => `${lab.startedAt} ${lab.keys > 0} ${lab.aside === undefined}`)
  useEffect(() => {
    if (example.get().of === of) return
    example.update(() => ({ of, row: null }))
    void keyPage({ limit: 1, sort: 'key' }).then((answer) => {
      const [row = null] = answer.ok ? answer.value.rows : []
      if (example.get().of === of) example.update(() => ({ of, row }))
    })
  }, [of])
  const key = useStore(example, (state) => state.row?.key ?? null)
  return windowStore.get().live.keys === 0 ? null : key
}

/** The node at which a get of the suggested key starts; null for other keys, which start at any node. */
export function exampleOrigin(key: string): Id | null {
  const { row } = example.get()
  const { live } = windowStore.get()
  return row?.key === key && live.health.level === 'ideal' ? farthestOrigin(live, row.id) : null
}

/**
 * The owner's successor, from which `target` is almost a full turn away. Its lookup takes two hops or more, unless the
 * ring is so small that every successor list names every node.
 */
export function farthestOrigin({ nodes }: LabView, target: Id): Id | null {
  const running = nodes.filter(({ state, outside }) => state === 'running' && outside !== true).map(({ id }) => id)
  return running[(running.indexOf(successorOf(running, target)) + 1) % running.length] ?? null
}
