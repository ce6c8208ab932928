import { readFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ariaKeys, keyLabel } from './key-label'

it.each([
  ['ctrl+k', 'Ctrl K', '⌘ K'],
  ['ctrl+enter', 'Ctrl ↵', '⌘ ↵'],
  ['shift+n', 'Shift N', '⇧ N'],
  ['alt+1', 'Alt 1', '⌥ 1'],
  ['>', '>', '>'],
  ['space', 'Space', 'Space'],
  ['+', '+', '+']
])('labels %s as %s, and on a Mac as %s', (combo, label, macLabel) => {
  expect([keyLabel(combo, false), keyLabel(combo, true)]).toEqual([label, macLabel])
})

it('names keys for screen readers as ARIA does', () => {
  expect(ariaKeys('ctrl+enter', false)).toBe('Control+Enter')
  expect(ariaKeys('ctrl+k', true)).toBe('Meta+K')
  expect(ariaKeys('shift+arrowleft', true)).toBe('Shift+ArrowLeft')
})

it('is the only source of modifier names in the window', () => {
  const folder = join(import.meta.dirname, '..')
  const offenders = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => /(?<!\.test|key-label)\.tsx?$/.test(path))
    .filter((path) => {
      const code = readFileSync(join(folder, path), 'utf8').replaceAll(/^\s*(\/\/|\/\*|\*).*$/gm, '')
      return /\b(Ctrl|Cmd)\b|\bControl\+|\b(Shift|Alt) |[⌘⌥⇧]/.test(code)
    })
  expect(offenders).toEqual([])
})
