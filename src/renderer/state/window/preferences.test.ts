import { expect, it } from 'vitest'
import { DEFAULT_PREFERENCES, readPreferences, savePreferences } from './preferences'

const saved = (text: string | null) => ({ getItem: () => text })

it('starts with the default preferences', () => {
  expect(readPreferences(saved(null))).toEqual(DEFAULT_PREFERENCES)
})

it('saves the changes of two tabs without undoing either', () => {
  let text: string | null = null
  const storage = { getItem: () => text, setItem: (_: string, value: string) => void (text = value) }
  const { layers } = DEFAULT_PREFERENCES
  const first = { ...DEFAULT_PREFERENCES, theme: 'light', layers: { ...layers, keys: false } } as const
  savePreferences(DEFAULT_PREFERENCES, first, storage)
  expect(readPreferences(storage)).toEqual(first)
  const second = { ...DEFAULT_PREFERENCES, drawerHeight: 320, layers: { ...layers, copies: true } }
  savePreferences(DEFAULT_PREFERENCES, second, storage)
  expect(readPreferences(storage)).toEqual({ ...first, drawerHeight: 320, layers: { ...first.layers, copies: true } })
})

it('keeps the valid fields of damaged data', () => {
  const text = JSON.stringify({
    theme: 'pink',
    spacing: 'even',
    drawerOpen: 'yes',
    drawerHeight: 'high',
    layers: { keys: false, arcs: 3 }
  })
  expect(readPreferences(saved(text))).toEqual({
    ...DEFAULT_PREFERENCES,
    spacing: 'even',
    layers: { ...DEFAULT_PREFERENCES.layers, keys: false }
  })
  expect(readPreferences(saved('{'))).toEqual(DEFAULT_PREFERENCES)
})

it('starts with slow motion off for a user who had turned walkthroughs off, until the user turns it on', () => {
  let text = '{"explain":false}'
  const storage = { getItem: () => text, setItem: (_: string, value: string) => void (text = value) }
  const before = readPreferences(storage)
  expect(before.slowMotion).toBe('off')
  savePreferences(before, { ...before, slowMotion: 'actions' }, storage)
  expect(readPreferences(storage).slowMotion).toBe('actions')
  expect(readPreferences(saved('{"explain":true}')).slowMotion).toBe('actions')
})

it('limits a saved message time to what the lab accepts', () => {
  expect(readPreferences(saved('{"messageMs":1e9}')).messageMs).toBe(2000)
})
