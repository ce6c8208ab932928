import { expect, test } from 'vitest'
import type { NodeState } from '../../shared/model/types'
import { nodeView } from '../test/node-view'
import { hostEnd } from './host-end'

const node = (id: string, state: NodeState, reason?: string, startedAtMs = 0) =>
  nodeView(id, {
    state,
    sinceMs: state === 'crashed' ? 50 : 0,
    startedAtMs,
    ...(reason === undefined ? {} : { reason, reasonCode: 'host-ended' })
  })

test('a host exit is detected from the nodes that went down with it', () => {
  const down = [node('a', 'crashed', 'host ended: out of memory'), node('b', 'crashed', 'host ended: out of memory')]
  expect(hostEnd([...down, node('c', 'left')])).toEqual({ reason: 'out of memory', nodes: 2, isPartial: false })
})

test('no exit is reported for ordinary crashes, or once the ring is running again', () => {
  expect(hostEnd([])).toBeNull()
  expect(hostEnd([node('a', 'crashed')])).toBeNull()
  expect(hostEnd([node('a', 'crashed', 'host ended: exit code 1'), node('b', 'running', undefined, 60)])).toBeNull()
})

test('nodes on other threads keep running, and those of the exited thread can restart', () => {
  const down = node('a', 'crashed', 'host ended: exit code 1')
  expect(hostEnd([down, node('b', 'running')])).toEqual({ reason: 'exit code 1', nodes: 1, isPartial: true })
})
