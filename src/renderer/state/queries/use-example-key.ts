/** The key that the window suggests for a first get. */
import { useEffect } from 'react'
import type { KeyRow } from '../../../shared/api/responses'
import { useLab, windowStore } from '../window/lab'
import { keyPage } from './sources'
import { createStore, useStore } from '../../ui/store'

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
