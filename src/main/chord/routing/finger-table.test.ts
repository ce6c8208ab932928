import { describe, expect, test } from 'vitest'
import { type Id, idSpace } from '../../../shared/ring/ids'
import { SimClock } from '../../sim/clock'
import { FingerTable } from './finger-table'
import { Peers } from '../peers'
import type { NodeRef } from '../../../shared/model/types'
import type { Transport } from '../ports'

const IDS: readonly Id[] = ['0e', '15', '20', '2a', '33']

/** The table of node 08 in a space of 64 ids, with known peers; `queries` logs the calls about them. */
function table(linked: readonly Id[] = [], queries: string[] = []): FingerTable {
  const unused = {
    onLinkLost: () => {},
    onLateAnswer: () => {},
    isLinked: (id: Id) => linked.includes(id),
    call: async ({ id }: NodeRef) => {
      queries.push(`finger ${id}`)
      return { predecessor: { id: '08', address: 'n08' } }
    }
  } as unknown as Transport
  const peers = new Peers({
    self: { id: '08', address: 'n08' },
    transport: unused,
    clock: new SimClock(),
    emit: () => {},
    timeoutMs: 300
  })
  peers.learn(...IDS.map((id) => ({ id, address: `n${id}` })))
  return new FingerTable(
    idSpace(6),
    '08',
    peers,
    () => {},
    async (target) => {
      queries.push(`others about ${target}`)
      return '33'
    }
  )
}

const named = ({ spans }: FingerTable): Id[] => spans.map((span) => span.node)

describe('the successor list is authoritative for its arc', () => {
  test('a node in that arc that is not on the list stops being a finger', () => {
    const fingers = table()
    fingers.setSuccessors(['0e'])
    fingers.consider('20')
    expect(named(fingers)).toContain('20')
    fingers.setSuccessors(['0e', '15', '2a'])
    expect(named(fingers)).not.toContain('20')
  })

  test('and does not become one from second-hand information', () => {
    const fingers = table()
    fingers.setSuccessors(['0e', '15', '2a'])
    fingers.consider('20')
    expect(named(fingers)).toEqual(['0e', '15', '2a'])
  })

  test('beyond the list, a new node replaces the fingers that it is closer to', () => {
    const fingers = table()
    fingers.setSuccessors(['0e', '15'])
    fingers.consider('33')
    expect(named(fingers)).toEqual(['0e', '15', '33'])
    fingers.consider('2a')
    expect(named(fingers)).toEqual(['0e', '15', '2a'])
  })
})

test.each(['18', '19'])('the finger %s, at or after its start, is dropped when a lookup skips it', async (dead) => {
  const fingers = table(['15'])
  fingers.setSuccessors(['0e', '15'])
  fingers.consider(dead)
  await fingers.fixNext()
  expect(named(fingers)).toEqual(['0e', '15', '33'])
})

describe('a finger is checked with as few new links as possible', () => {
  const check = async (...linked: Id[]): Promise<string[]> => {
    const queries: string[] = []
    const fingers = table(linked, queries)
    fingers.setSuccessors(['0e', '15'])
    fingers.consider('33')
    await fingers.fixNext()
    return queries
  }

  test('it is queried directly if it is linked, or if no next hop is', async () => {
    expect(await check('33', '15')).toEqual(['finger 33'])
    expect(await check()).toEqual(['finger 33'])
  })

  test('the next hops are queried if one of them is linked', async () => {
    expect(await check('15')).toEqual(['others about 18'])
  })
})
