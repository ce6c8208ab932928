import { describe, expect, it } from 'vitest'
import type { NodeView } from '../../../shared/model/types'
import { matches } from './filter'

describe('the filter', () => {
  const node = { id: '8fb0f040', port: 50_060, state: 'running', address: '127.0.0.1:50060' } as NodeView
  const behind = new Map([
    ['8fb0f040', { node: '8fb0f040', stale: [], missing: [], predecessorWrong: true, fingersWrong: 0 }]
  ])

  it('finds by id, port and state, all words together', () => {
    expect(matches(node, '8fb', new Map())).toBe(true)
    expect(matches(node, '0060 run', new Map())).toBe(true)
    expect(matches(node, 'fb0', new Map())).toBe(false)
    expect(matches(node, 'crashed', new Map())).toBe(false)
    expect(matches(node, ' ', new Map())).toBe(true)
  })

  it('matches a node with stale pointers as “behind”, and one with only wrong fingers as “settling”', () => {
    expect(matches(node, 'behind', behind)).toBe(true)
    expect(matches(node, 'running', behind)).toBe(false)
    const fingers = { node: '8fb0f040', stale: [], missing: [], predecessorWrong: false, fingersWrong: 2 }
    expect(matches(node, 'settling', new Map([['8fb0f040', fingers]]))).toBe(true)
    expect(matches(node, 'behind', new Map([['8fb0f040', fingers]]))).toBe(false)
  })
})
