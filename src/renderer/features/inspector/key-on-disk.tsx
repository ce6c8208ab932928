/** Tells the user of a key's panel which stopped node has the key's lost write. */
import { useEffect, useState } from 'react'
import type { Id } from '../../../shared/ring/ids'
import { sendRequest } from '../../state/queries/session'
import { isPast, useWindow } from '../../state/window/lab'
import { NodeLink } from '../../widgets/node-link'
import { RestartButton } from '../../widgets/restart-button'

/** The stopped node that has the key's lost write on disk, or null. Only the present has a list of lost keys. */
export function useSavingNode(key: string): Id | null {
  const onDisk = useWindow((state) => (isPast(state) ? undefined : JSON.stringify(state.live.health.lostOnDisk)))
  const [found, setFound] = useState<{ key: string; onDisk: string; node: Id | null } | null>(null)
  useEffect(() => {
    if (onDisk === undefined) return
    let isCurrent = true
    void sendRequest('losses.list', { key }).then((answer) => {
      const row = answer.ok ? answer.value.rows[0] : undefined
      if (isCurrent) setFound({ key, onDisk, node: row?.isOnDisk ? row.node : null })
    })
    return () => void (isCurrent = false)
  }, [key, onDisk])
  return found?.key === key && found.onDisk === onDisk ? found.node : null
}

/** Names that node, and offers to restart it. */
export function KeyOnDisk({ node }: { node: Id }) {
  return (
    <p className="section padded on-disk">
      <span>
        Its newest write is on the disk of <NodeLink id={node} />, which has stopped.
      </span>
      <RestartButton node={node} />
    </p>
  )
}
