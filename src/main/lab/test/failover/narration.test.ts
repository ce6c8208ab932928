/** A failover in slow motion. The watcher checks every caption, close-up and status on the way against the ring. */
import { expect, test } from 'vitest'
import { nodeMsBetween } from '../../../../shared/model/node-clock'
import { Watcher } from '../oracle/watcher'
import { ok, send } from '../testing'

test.each(['notify', 'push'])(
  'a joining node takes over the range of a predecessor that hangs at the message %s',
  async (method) => {
    const watcher = await Watcher.start(10, 80)
    const { lab, ids } = watcher
    await watcher.play(async () => {
      void send(lab, 'node.add', { mostKeys: true })
      await watcher.drawn(method)
      const ring = [...lab.model.nodes.keys()].sort()
      const at = ring.findIndex((id) => !ids.includes(id))
      await ok(lab, 'node.hang', { node: ring.at(at - 1)! })
      const hungAtMs = lab.model.atMs()
      await watcher.until(() => lab.model.nodes.get(ring[at]!)?.servedFrom === ring.at(at - 2))
      expect(nodeMsBetween(lab.model.state(), hungAtMs, lab.model.atMs())).toBeLessThan(8000)
    })
  }
)
