/** A user who types what a shortcut's label says runs its command, on US, German and French keyboards. */
import { describe, expect, test } from 'vitest'
import { comboOf, insertsText, type KeyPress } from '../../actions/commands/keys'
import { keyLabel } from '../../ui/key-label'
import { ALL_COMMANDS } from './all-commands'

const letters = (row: string): string[] => [...row].map((letter) => `Key${letter}`)

/** The physical keys, row by row. */
const CODES = [
  [...[...'1234567890'].map((digit) => `Digit${digit}`), 'Minus', 'Equal'],
  [...letters('QWERTYUIOP'), 'BracketLeft', 'BracketRight'],
  [...letters('ASDFGHJKL'), 'Semicolon', 'Quote', 'Backslash'],
  ['IntlBackslash', ...letters('ZXCVBNM'), 'Comma', 'Period', 'Slash']
].flat()

/** The modifiers of a level, and what it types on each key of `CODES`. A space stands for a key that does not matter. */
type Level = readonly [modifiers: Partial<KeyPress>, characters: string]

const SHIFT = { shiftKey: true }
const ALT = { altKey: true }

const US: Level[] = [
  [{}, "1234567890-=qwertyuiop[]asdfghjkl;'\\ zxcvbnm,./"],
  [SHIFT, '!@#$%^&*()_+QWERTYUIOP{}ASDFGHJKL:"| ZXCVBNM<>?']
]
const GERMAN: Level[] = [
  [{}, '1234567890ß´qwertzuiopü+asdfghjklöä#<yxcvbnm,.-'],
  [SHIFT, '!"§$%&/()=?`QWERTZUIOPÜ*ASDFGHJKLÖÄ\'>YXCVBNM;:_']
]
const FRENCH: Level[] = [
  [{}, '&é"\'(-è_çà)=azertyuiop^$qsdfghjklmù*<wxcvbn,;:!'],
  [SHIFT, '1234567890°+AZERTYUIOP¨£QSDFGHJKLM%µ>WXCVBN?./§']
]
const FRENCH_MAC: Level[] = [
  [{}, '&é"\'(§è!çà)-azertyuiop^$qsdfghjklmù`<wxcvbn,;:='],
  [SHIFT, '1234567890°_AZERTYUIOP¨*QSDFGHJKLM%£>WXCVBN?./+']
]
/** Windows may report AltGr as Ctrl with Alt, and Linux reports neither. */
const ALT_GR = { Windows: { ctrlKey: true, altKey: true }, Linux: {} }

const LAYOUTS: [name: string, levels: Level[]][] = [
  ['US', US],
  ...Object.entries(ALT_GR).flatMap(([system, altGr]): [string, Level[]][] => [
    [`German on ${system}`, [...GERMAN, [altGr, '      {[]}']]],
    [`French on ${system}`, [...FRENCH, [altGr, '   {[     ]}']]]
  ]),
  ['German on a Mac', [...GERMAN, [ALT, '    [] {}']]],
  ['French on a Mac', [...FRENCH_MAC, [ALT, '    {     }'], [{ ...ALT, ...SHIFT }, '    [     ]']]]
]

const NAMED_KEYS: Record<string, string | undefined> = {
  Space: ' ',
  '↵': 'Enter',
  '↑': 'ArrowUp',
  '↓': 'ArrowDown',
  '←': 'ArrowLeft',
  '→': 'ArrowRight'
}

/** The event of pressing the keys of a label such as "Ctrl K" or "?". */
function press(label: string, levels: Level[]): KeyPress {
  const parts = label.split(' ')
  const name = parts.at(-1) ?? ''
  const [ctrlKey = false, altKey = false, shiftKey = false] = ['Ctrl', 'Alt', 'Shift'].map((one) => parts.includes(one))
  const held = { ctrlKey, altKey, shiftKey, metaKey: false }
  const named = NAMED_KEYS[name]
  if (named !== undefined) return { ...held, key: named, code: named }
  const character = name.toLowerCase().replace('−', '-')
  const [modifiers, characters = ''] = levels.find(([, typed]) => typed.includes(character)) ?? []
  const at = characters.indexOf(character)
  const key = shiftKey ? levels[1]?.[1][at] : characters[at]
  return { ...held, ...modifiers, key: key ?? 'Unidentified', code: CODES[at] ?? '' }
}

describe.each(LAYOUTS)('%s', (name, levels) => {
  test('every advertised shortcut runs its command', () => {
    const combos = ALL_COMMANDS.flatMap(({ keys = [] }) => keys)
    // As docs/reference/shortcuts.md says, the minus sign of a French PC is the shortcut 6, and `)` stands in for it.
    const labelOf = (combo: string): string =>
      combo === '-' && /^French on (Windows|Linux)/.test(name) ? ')' : keyLabel(combo, false)
    expect(combos.map((combo) => comboOf(press(labelOf(combo), levels)))).toEqual(combos)
  })
})

test('Shift with the period is the same shortcut on the US and German layouts', () => {
  expect([US, GERMAN].map((levels) => comboOf(press('Shift .', levels)))).toEqual(['>', '>'])
})

test.each<[string, Partial<KeyPress>, onPc: boolean, onMac: boolean]>([
  ['a letter', { key: 'ж' }, true, true],
  ['an accent', { key: 'Dead' }, true, true],
  ['a sign with AltGr', { key: '{', ctrlKey: true, altKey: true }, true, false],
  ['a sign with Alt or Option', { key: '{', altKey: true }, false, true],
  ['a paste', { key: 'v', metaKey: true }, true, true],
  ['a shortcut', { key: 'k', ctrlKey: true }, false, false],
  ['Space', { key: ' ' }, false, false],
  ['Tab', { key: 'Tab' }, false, false]
])('whether %s on a button of the request bar starts a value', (_name, keys, onPc, onMac) => {
  const event = { key: '', code: '', ctrlKey: false, metaKey: false, altKey: false, shiftKey: false, ...keys }
  expect([insertsText(event, false), insertsText(event, true)]).toEqual([onPc, onMac])
})
