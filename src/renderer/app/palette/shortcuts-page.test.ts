/** `npx vitest run shortcuts-page -u` rewrites the tables of the page. */
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { expect, test } from 'vitest'
import { keyLabel } from '../../ui/key-label'
import { ALL_COMMANDS } from './all-commands'

const WITH_KEYS = ALL_COMMANDS.filter(({ keys }) => keys !== undefined)

function tableOf(group: string): string {
  const rows = WITH_KEYS.filter((command) => command.group === group).map(({ title, keys = [] }) => {
    const cell = keys.map((combo) => `\`${keyLabel(combo, false)}\``).join(' or ')
    return `| ${title.replace(/…$/, '')} | ${cell} |\n`
  })
  return `## ${group}\n\n| Action | Shortcut |\n|---|---|\n${rows.join('')}`
}

test('shortcuts.md lists the shortcut of every command', async () => {
  const path = resolve('docs/reference/shortcuts.md')
  const [introduction] = readFileSync(path, 'utf8').replaceAll('\r', '').split(/^## /m)
  const tables = [...new Set(WITH_KEYS.map(({ group }) => group))].map(tableOf)
  await expect(`${introduction}${tables.join('\n')}`).toMatchFileSnapshot(path)
})

test('the shortcuts of a Mac differ only as the page says', () => {
  const combos = WITH_KEYS.flatMap(({ keys = [] }) => keys)
  const translated = combos.map((combo) =>
    keyLabel(combo, false).replace('Ctrl', '⌘').replace('Alt', '⌥').replace('Shift', '⇧')
  )
  expect(combos.map((combo) => keyLabel(combo, true))).toEqual(translated)
})
