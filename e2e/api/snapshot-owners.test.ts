/** The window names the same owners in an opened snapshot as in the ring that exported it. */
import { expect, onTestFinished, test } from 'vitest'
import { nodeOf, ok, settled, virtualLab, waitFor } from '../../src/main/lab/test/testing'
import { EMPTY_LAB } from '../../src/renderer/state/model/lab-view'
import { ownerOfKey } from '../../src/renderer/state/model/ownership'
import { withoutReplacedClaims } from '../../src/shared/model/claims'
import { ownerOf } from '../../src/shared/ring/ids'

const IDS = ['1000', '3000', '5000', '7000', '9000', 'b000', 'd000']
const JOINER = '2000'
const KEYS = 100

test.each([[['3000']], [['1000', '3000']]])(
  'after isolating %j and adding 2000, a snapshot gives each key one reachable owner',
  async (isolated) => {
    const lab = virtualLab({ replicas: 3, bits: 16 })
    onTestFinished(() => lab.close())
    await ok(lab, 'lab.start', { count: IDS.length, ids: IDS, sampleKeys: KEYS })
    await settled(lab, IDS.length)
    let reachable = IDS
    const expectRepaired = () => {
      for (const [i, id] of reachable.entries()) {
        const members = [...reachable, ...reachable].slice(i, i + 3).map((member) => ({ id: member }))
        const { servedFrom, views = [] } = nodeOf(lab, id)
        expect(servedFrom).toBe(reachable.at(i - 1))
        for (const view of views) expect(view).toMatchObject({ members })
      }
    }
    for (const node of isolated) {
      await ok(lab, 'fault.preset', { preset: 'isolated', nodes: [node] })
      reachable = reachable.filter((id) => id !== node)
      await waitFor(lab, expectRepaired)
    }
    await ok(lab, 'node.add', { id: JOINER })
    reachable = [...reachable, JOINER].sort()
    await waitFor(lab, expectRepaired)

    const exported = await ok(lab, 'snapshot.export', {})
    const { nodes } = (await ok(lab, 'snapshot.read', { text: JSON.stringify(exported) })).state
    for (const { id, holders } of exported.keys)
      expect(ownerOfKey({ ...EMPTY_LAB, nodes }, id, holders), id).toBe(ownerOf(reachable, id))
    expect(withoutReplacedClaims(nodes, KEYS).reduce((sum, { keys }) => sum + keys, 0)).toBe(KEYS)
  }
)
