import { expect, it } from 'vitest'
import { DEFAULT_PREFERENCES, keepPreferences, readPreferences } from './preferences'

const saved = (text: string | null) => ({ getItem: () => text })

it('starts with the default preferences', () => {
  expect(readPreferences(saved(null))).toEqual(DEFAULT_PREFERENCES)
})

it('reads back what it saved', () => {
  let text = ''
  const preferences = { ...DEFAULT_PREFERENCES, theme: 'light', drawerHeight: 320 } as const
  keepPreferences(preferences, { setItem: (_, value) => void (text = value) })
  expect(readPreferences(saved(text))).toEqual(preferences)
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

it('works when the storage throws', () => {
  const forbidden = () => {
    throw new Error('forbidden')
  }
  expect(readPreferences({ getItem: forbidden })).toEqual(DEFAULT_PREFERENCES)
  expect(() => keepPreferences(DEFAULT_PREFERENCES, { setItem: forbidden })).not.toThrow()
})
