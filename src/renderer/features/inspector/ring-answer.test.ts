import { expect, it } from 'vitest'
import type { NodeState, NodeView } from '../../../shared/model/types'
import { ringAnswer } from './ring-answer'

const node = (id: string, successors: string[], servedFrom: string | null, state: NodeState = 'running'): NodeView =>
  ({ id, address: '127.0.0.1:8440', successors, servedFrom, state }) as NodeView

const hung = node('6682', ['81e1'], '5457', 'hung')

it('says how many lists still name a hung node, and which node serves its range', () => {
  const before = [node('5457', ['6682', '81e1'], '81e1'), hung, node('81e1', ['5457', '6682'], '6682')]
  expect(ringAnswer(before, '6682')).toBe('2 successor lists still name it; its range waits for it.')
  const between = [node('5457', ['81e1'], '81e1'), hung, node('81e1', ['5457', '6682'], '5457')]
  expect(ringAnswer(between, '6682')).toBe('1 successor list still names it; 81e1 serves its range.')
  const after = [node('5457', ['81e1'], '81e1'), hung, node('81e1', ['5457'], '5457')]
  expect(ringAnswer(after, '6682')).toBe('No successor list names it any more; 81e1 serves its range.')
  expect(ringAnswer([hung], '6682')).toBe('No other node is live, so its range is not served.')
})
