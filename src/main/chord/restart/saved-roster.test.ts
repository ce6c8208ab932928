import { expect, test } from 'vitest'
import { MemoryDurableState } from '../services/durable-state'
import { STAND_IN } from './disk'
import { rosterName, rosterText, savedRoster } from './saved-roster'

test('a roster of 0.10.0 with a stand-in is read, and saved unchanged', async () => {
  const entry = (disk: string) => ({ disk, node: { id: 'ab', address: 'a:1' }, revision: 0, era: 0, state: 'holds' })
  const text = JSON.stringify({ era: 1, folders: [entry(''), entry('4f2a')], replicas: 3, isUnlisted: false })
  const state = new MemoryDurableState('own')
  await state.write(rosterName('ring'), text)
  const saved = savedRoster(state, 'ring')!
  expect(saved.folders.map(({ disk }) => disk)).toEqual([STAND_IN, '4f2a'])
  expect(rosterText(saved)).toBe(text)
})
