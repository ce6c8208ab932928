import { useEffect } from 'react'
import { useLab, windowStore } from './lab'
import { keyPage } from './sources'
import { createStore, useStore } from './store'

const example = createStore<{ of: string; key: string | null }>({ of: '', key: null })

/** An existing key to suggest to the user; null if there is none. */
export function useExampleKey(): string | null {
  const of = useLab((lab) => `${lab.startedAt} ${lab.keys > 0}`)
  useEffect(() => {
    if (example.get().of === of) return
    example.update(() => ({ of, key: null }))
    void keyPage({ limit: 1, sort: 'key' }).then((answer) => {
      const [first] = answer.ok ? answer.value.rows : []
      if (example.get().of === of) example.update(() => ({ of, key: first?.key ?? null }))
    })
  }, [of])
  const key = useStore(example, (state) => state.key)
  return windowStore.get().live.keys === 0 ? null : key
}
