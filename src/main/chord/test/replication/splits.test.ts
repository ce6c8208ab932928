/** Each part of a range is served by somebody, whoever dies when it is split. */
import { clockwiseFrom } from '../../../../shared/ids'
import { bytes, inOrder, ownerOf, text } from '../ring-keys'
import { KEY, setting } from '../three-copies'
import { expect, test } from 'vitest'

test.each(['lives', 'dies as well'])(
  'a range is served again whose coordinator died as soon as the joiner had heard of the split, and the joiner %s',
  async (fate) => {
    const all = await setting()
    const { ring, c, client, reader } = all
    const joinerId = ring.hash(KEY)
    // A key in the part that C keeps.
    const kept = Array.from({ length: 10_000 }, (_, i) => `other-${i}`).find(
      (key) => ownerOf(ring, key) === c && clockwiseFrom(joinerId)(ring.hash(key), c.self.id) < 0
    ) as string
    await ring.finish(client.put(kept, bytes('kept'), 0, 5000, 'all'))
    const joiner = ring.make('joiner', joinerId)
    all.lose = ({ from, to, method }) => from === c && method === 'install' && to !== joiner
    void joiner.join([reader.self])
    if (!(await ring.clock.run(10_000, () => joiner.coordinates(joinerId)))) throw new Error('the joiner got nothing')
    ring.crash(c)
    all.lose = () => false
    if (fate !== 'lives') {
      // The members of the old view have heard of the joiner's half by then.
      await ring.clock.run(100)
      ring.crash(joiner)
    }
    await ring.clock.run(120_000)
    const holders = inOrder(ring).filter(({ self }) => ring.stores.get(self.id)?.get(ring.hash(kept), kept)).length
    const found = await ring.finish(
      reader.get(kept).then(
        ({ record }) => text(record?.value),
        (error: Error) => error.message
      )
    )
    expect({ found, holders }).toMatchObject({ found: 'kept' })
  }
)
