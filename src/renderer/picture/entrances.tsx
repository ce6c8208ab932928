import type { CSSProperties, ReactNode } from 'react'
import type { Entering } from './figure/close-up'
import { Shapes } from './shapes'

/** Shapes that a style sheet can move to their places. They enter again when `scene` changes. */
export function Entrances({ entering, scene }: { entering: readonly Entering[]; scene: string }): ReactNode {
  return entering.map(({ shapes, dx, order, orbit }, index) => (
    <g
      key={`${scene} ${index}`}
      className="entering"
      style={
        {
          '--dx': `${-dx}px`,
          '--order': order,
          ...(orbit === undefined
            ? {}
            : { '--turn': `${-orbit.turns}turn`, transformOrigin: `${orbit.centre.x}px ${orbit.centre.y}px` })
        } as CSSProperties
      }
    >
      <Shapes shapes={shapes} />
    </g>
  ))
}
