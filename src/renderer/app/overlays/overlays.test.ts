import { describe, expect, it } from 'vitest'
import { idSpace, parseLabel } from '../../../shared/ring/ids'
import { toCsv } from '../../ui/clipboard'
import { countProblem, idProblem, portProblem } from '../../ui/checks'
import { rank } from '../palette/rank'

describe('dialog input', () => {
  it('is a number within its bounds, or gets an error', () => {
    expect(countProblem('8', 'Nodes', 512)).toBeNull()
    expect(countProblem('0', 'Nodes', 512)).toBe('Nodes is not a whole number above 0: 0')
    expect(countProblem('1.5', 'Nodes', 512)).toBe('Nodes is not a whole number above 0: 1.5')
    expect(countProblem('1000', 'Nodes', 512)).toBe('Nodes is over 512: 1,000')
  })

  it('is the beginning of an id, or gets an error', () => {
    expect(parseLabel(idSpace(32), '0x8F b0')).toBe('8fb00000')
    expect(idProblem('8f', 160)).toBeNull()
    expect(idProblem('', 160)).toBe('Id is empty.')
    expect(idProblem('zz', 160)).toMatch(/^id is not hexadecimal/)
    expect(idProblem('1'.repeat(41), 160)).toMatch(/^id does not fit in 160 bits/)
  })

  it('is a port, or gets an error', () => {
    expect([portProblem(''), portProblem('0'), portProblem('65535')]).toEqual([null, null, null])
    expect(portProblem('65536')).toBe('Port is not from 0 to 65535: 65536')
  })
})

it('ranks prefix matches first, and otherwise keeps the order', () => {
  const titles = ['Show nodes', 'Add node', 'Node table', 'Forget node']
  expect(rank(titles, 'node', (title) => title)).toEqual(['Node table', 'Show nodes', 'Add node', 'Forget node'])
  expect(rank(titles, 'add n', (title) => title)).toEqual(['Add node'])
  expect(rank(titles, '', (title) => title)).toEqual(titles)
})

it('quotes cells of CSV that need it', () => {
  expect(
    toCsv(
      ['key', 'size'],
      [
        ['a,"b"', 3],
        ['plain', 4]
      ]
    )
  ).toBe('key,size\n"a,""b""",3\nplain,4')
})
