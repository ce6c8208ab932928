/** An id that no node has, announced with the address of a real node. */
import { afterEach, expect, test } from 'vitest'
import { RingClient } from '../../rpc/client/client'
import type { Lab } from '../lab'
import { inlineLab, ok, settled } from './testing'

let lab: Lab | undefined
afterEach(() => lab?.close())

test('a made-up neighbour at the address of a live node is detected, and the ring recovers', async () => {
  lab = inlineLab()
  await ok(lab, 'lab.start', { count: 5, sampleKeys: 0 })
  const { nodes } = await settled(lab, 5)
  for (const { id, address, predecessor } of nodes) {
    const ghost = `${id.slice(0, -1)}${id.endsWith('0') ? '1' : '0'}`
    const elsewhere = nodes.find((node) => node.id === predecessor)?.address ?? address
    const impostor = new RingClient(address)
    await impostor.call('notify', {
      node: { id: ghost, address: elsewhere },
      life: 'a1',
      copies: 1
    })
    impostor.close()
  }
  const after = await settled(lab, 5)
  const pointers = (list: typeof nodes): object[] =>
    list.map(({ id, predecessor, successors }) => ({ id, predecessor, successors }))
  expect(pointers(after.nodes)).toEqual(pointers(nodes))
})
