/** Every part of a range is served, whichever node dies during a split. */
import { clockwiseFrom } from '../../../../shared/ring/ids'
import { bytes, inOrder, ownerOf, text } from '../ring-keys'
import { KEY, setting } from '../three-replicas'
import { expect, test } from 'vitest'

test.each(['lives', 'dies as well'])(
  'a range is served again if its coordinator dies just after the joining node learns of the split, and that node %s',
  async (fate) => {
    const all = await setting()
    const { ring, c, client, reader } = all
    const joinerId = ring.hash(KEY)
    // A key in the part that C keeps.
    const retained = Array.from({ length: 10_000 }, (_, i) => `other-${i}`).find(
      (key) => ownerOf(ring, key) === c && clockwiseFrom(joinerId)(ring.hash(key), c.self.id) < 0
    ) as string
    await ring.finish(client.put(retained, bytes('kept'), 0, 5000, 'all'))
    const joiner = ring.make('joiner', joinerId)
    all.lose = ({ from, to, method }) => from === c && method === 'install' && to !== joiner
    void joiner.join([reader.self])
    if (!(await ring.clock.run(10_000, () => joiner.coordinates(joinerId)))) throw new Error('the joiner got nothing')
    ring.crash(c)
    all.lose = () => false
    if (fate !== 'lives') {
      // By then the members of the old view know the joining node's half.
      await ring.clock.run(100)
      ring.crash(joiner)
    }
    await ring.clock.run(120_000)
    const holders = inOrder(ring).filter(({ self }) =>
      ring.stores.get(self.id)?.get(ring.hash(retained), retained)
    ).length
    const found = await ring.finish(
      reader.get(retained).then(
        ({ record }) => text(record?.value),
        (error: Error) => error.message
      )
    )
    expect({ found, holders }).toMatchObject({ found: 'kept' })
  }
)
