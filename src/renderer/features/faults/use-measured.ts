import { useEffect, useState } from 'react'
import type { LinkView } from '../../../shared/model/fault'
import { sendRequest } from '../../state/queries/session'
import { isPast, useWindow } from '../../state/window/lab'

const EVERY_MS = 1000

/** Link measurements, keyed by "from to". Polled once a second while the component is mounted. */
export function useMeasured(): ReadonlyMap<string, LinkView> {
  const [cells, setCells] = useState<ReadonlyMap<string, LinkView>>(new Map())
  const past = useWindow(isPast)
  useEffect(() => {
    if (past) return setCells(new Map())
    let isOver = false
    const read = async () => {
      const answer = await sendRequest('fault.measured', {})
      if (!isOver && answer.ok) setCells(new Map(answer.value.cells.map((cell) => [`${cell.from} ${cell.to}`, cell])))
    }
    void read()
    const timer = setInterval(() => void read(), EVERY_MS)
    return () => {
      isOver = true
      clearInterval(timer)
    }
  }, [past])
  return cells
}
