import { expect, test } from 'vitest'
import { SPACE_160 } from '../../../../shared/ring/ids'
import { KademliaRing } from '../../../verify/paper/kademlia-ring'
import { KADEMLIA_MUTANTS } from './kademlia-table'
import { hashId } from '../../../rpc/wire/hash'

const idOf = (text: string): string => hashId(SPACE_160, text)

test.each([...KADEMLIA_MUTANTS])('%s is caught', async (_name, { steps, breaks }) => {
  const ring = new KademliaRing(steps)
  ring.add(...Array.from({ length: 48 }, (_, i) => idOf(`node ${i}`)))
  await ring.settle()
  for (let i = 0; i < 100; i++) await ring.find(ring.ids[i % 48] as string, idOf(`key ${i}`))
  ring.check()
  expect([...ring.broken]).toEqual([breaks])
})
