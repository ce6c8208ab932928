import { useEffect, useMemo, useRef, useState } from 'react'
import type { Spacing as SpacingChoice } from '../../state/window/preferences'
import type { RingNode } from '../../picture/figure/ring-node'
import { evenSpacing, mixSpacing, type Spacing, trueAnchors } from '../../picture/geometry/spacing'
import { easeMove, MOVE_MS } from '../../picture/ease'

/** The spacing, animated over 240 ms when the preference or nodes change. A new node starts where its id was drawn. */
export function useSpacing(nodes: readonly RingNode[], choice: SpacingChoice, still: boolean): Spacing {
  const positions = nodes.map((node) => node.turn).join(' ')
  const target = useMemo(() => {
    const turns = positions === '' ? [] : positions.split(' ').map(Number)
    return choice === 'even' ? evenSpacing(turns) : trueAnchors(turns)
  }, [positions, choice])
  const [mixed, setMixed] = useState<{ target: Spacing; spacing: Spacing } | null>(null)
  const shown = useRef(target)
  const from = useRef<Spacing | null>(null)
  const started = useRef(target)

  useEffect(() => {
    const start = started.current === target ? null : shown.current
    started.current = target
    // With true spacing, a membership change moves nothing. Only even spacing or a preference change does.
    if (start === null || still || samePositions(start, target)) {
      shown.current = target
      setMixed(null)
      return
    }
    from.current = start
    const begun = performance.now()
    let frame = requestAnimationFrame(function step() {
      const share = (performance.now() - begun) / MOVE_MS
      shown.current = mixSpacing(start, target, easeMove(share))
      setMixed(share >= 1 ? null : { target, spacing: shown.current })
      if (share < 1) frame = requestAnimationFrame(step)
    })
    return () => cancelAnimationFrame(frame)
  }, [target, still])

  if (mixed !== null && mixed.target === target) return mixed.spacing
  // The first frame after a change must show the old positions, or the nodes would jump ahead and back.
  if (started.current !== target && !still && !samePositions(shown.current, target))
    return mixSpacing(shown.current, target, 0)
  return target
}

function samePositions(from: Spacing, to: Spacing): boolean {
  return mixSpacing(from, to, 0).every((anchor, index) => Math.abs(anchor.shown - (to[index]?.shown ?? 0)) < 1e-9)
}
