/** An id that nobody has, said to live where a node does. */
import { afterEach, expect, test } from 'vitest'
import { RingClient } from '../../rpc/client/client'
import type { Lab } from '../lab'
import { inlineLab, ok, settled } from './testing'

let lab: Lab | undefined
afterEach(() => lab?.close())

test('a made-up neighbour at the address of a living node is found out, and the ring is right again', async () => {
  lab = inlineLab()
  await ok(lab, 'lab.start', { count: 5, sampleKeys: 0 })
  const { nodes } = await settled(lab, 5)
  for (const { id, address, predecessor } of nodes) {
    const ghost = `${id.slice(0, -1)}${id.endsWith('0') ? '1' : '0'}`
    const elsewhere = nodes.find((node) => node.id === predecessor)?.address ?? address
    const stranger = new RingClient(address)
    await stranger.call('notify', {
      node: { id: ghost, address: elsewhere },
      life: 'a1',
      copies: 1
    })
    stranger.close()
  }
  const after = await settled(lab, 5)
  const pointers = (list: typeof nodes): object[] =>
    list.map(({ id, predecessor, successors }) => ({ id, predecessor, successors }))
  expect(pointers(after.nodes)).toEqual(pointers(nodes))
})
