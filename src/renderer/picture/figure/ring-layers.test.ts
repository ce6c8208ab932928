import { expect, expectTypeOf, test } from 'vitest'
import { ringFrame } from '../geometry/frame'
import { pictureLookup, PICTURED_IDS } from '../test/pictured'
import { idealViews, seededModel } from '../test/seeded-ring'
import { type LitArcInput, ownedSector } from './focus'
import { LAYER_NAMES, type LayerName, RING_LAYERS } from './ring-layers'
import { hasSameInputs, type PlacedRing, placeRing } from './ring-model'
import { ringNodes } from './ring-node'

const [crashed = '', newOwner = ''] = PICTURED_IDS.slice(4)
const views = idealViews(PICTURED_IDS).map((view) =>
  view.id === crashed ? { ...view, state: 'crashed' as const } : view
)
const ring = placeRing(seededModel(16, { nodes: ringNodes(views, 160, []) }), ringFrame(840, 644, 16))

test('a figure cannot be given fewer inputs than it reads', () => {
  type Figure<K extends LitArcInput> = (ring: PlacedRing<K>) => unknown
  expectTypeOf(ownedSector).toExtend<Figure<LitArcInput>>()
  expectTypeOf(ownedSector).not.toExtend<Figure<Exclude<LitArcInput, 'takeover'>>>()
})

test.each([
  { takeover: { id: newOwner, of: crashed } },
  { selected: newOwner },
  { hovered: newOwner },
  { chosen: new Set(PICTURED_IDS) },
  { holders: new Set([newOwner]) },
  { lookup: pictureLookup() },
  { sides: [{ nodes: PICTURED_IDS.slice(0, 7) }, { nodes: PICTURED_IDS.slice(7) }] },
  { atMs: 2000 }
])('every layer that a change redraws lists it as an input: %#', (change) => {
  const changed = { ...ring, model: { ...ring.model, ...change } }
  const markup = (name: LayerName, one: PlacedRing) => JSON.stringify(RING_LAYERS[name].figure(one))
  const redrawn = LAYER_NAMES.filter((name) => markup(name, ring) !== markup(name, changed))
  expect(redrawn).not.toEqual([])
  expect(redrawn.filter((name) => hasSameInputs(ring, changed, RING_LAYERS[name].inputs))).toEqual([])
})
