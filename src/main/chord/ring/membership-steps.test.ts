import { expect, test } from 'vitest'
import { type MemberInput, type MembershipState, nextState } from './membership-steps'

const STATES: MembershipState[] = ['starting', 'joining', 'running', 'leaving', 'stopped']
const INPUTS: MemberInput[] = ['placed', 'joined', 'serves', 'leaves', 'stays', 'stops']

/** The table of docs/internals/protocol.md §8; an empty field is no step. */
const TABLE = `
            placed   joined   serves   leaves   stays    stops
  starting  running  joining  -        -        -        stopped
  joining   -        -        running  leaving  -        stopped
  running   -        -        running  leaving  -        stopped
  leaving   -        -        -        -        running  stopped
  stopped   -        -        -        -        -        stopped`

test('transitions follow the table, and stopped is final', () => {
  const rows = STATES.map((state) => [state, ...INPUTS.map((input) => nextState(state, input) ?? '-')].join(' '))
  const expected = TABLE.trim().split('\n').slice(1)
  expect(rows).toEqual(expected.map((row) => row.trim().split(/ +/).join(' ')))
})
