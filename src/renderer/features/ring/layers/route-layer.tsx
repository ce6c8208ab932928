import { memo, useMemo } from 'react'
import { Entrances } from '../../../picture/entrances'
import type { PlacedRing } from '../../../picture/figure/ring-model'
import { fingerFigure, messageFigure, storedFigure } from '../../../picture/figure/scene-marks'
import { Shapes } from '../../../picture/shapes'

/** Under the route: the fingers that the node of this step did not choose. */
export function UnchosenFingers({ ring }: { ring: PlacedRing }) {
  const { routeStep } = ring.model
  if (routeStep?.fingers === undefined) return null
  return (
    <g data-testid="route-fingers">
      <Shapes shapes={fingerFigure(ring, routeStep)} />
    </g>
  )
}

/** Over the route: the request on its way to the owner, and the key on its holders. */
export function RouteLayer({ ring }: { ring: PlacedRing }) {
  const { routeStep, stored } = ring.model
  return (
    <>
      {routeStep === null ? null : (
        <g data-route-step={routeStep.id}>
          <Shapes shapes={messageFigure(ring, { messages: routeStep.messages ?? [] })} />
        </g>
      )}
      {stored === null ? null : <StoredKey ring={ring} />}
    </>
  )
}

const StoredKey = memo(function StoredKey({ ring }: { ring: PlacedRing }) {
  const { routeStep, stored } = ring.model
  const entering = useMemo(() => storedFigure(ring), [ring])
  return (
    <g data-testid="stored-key" className={routeStep === null ? undefined : 'route-landing'}>
      <Entrances entering={entering} scene={stored?.lookup.lookup ?? ''} />
    </g>
  )
})
