import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { fitOnScreen, saveBounds, readBounds } from './window-bounds'

const PLACE = { x: 10, y: 20, width: 1000, height: 700, maximized: false }
const SCREEN = { x: 0, y: 0, width: 1920, height: 1080 }

test('saved bounds are read back; anything else gives null', () => {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-bounds-'))
  const file = join(folder, 'window.json')
  expect(readBounds(file)).toBeNull()
  expect(saveBounds(file, PLACE)).toBeNull()
  expect(readBounds(file)).toEqual(PLACE)
  writeFileSync(file, '{"x":10,"width":"wide"}')
  expect(readBounds(file)).toBeNull()
  rmSync(folder, { recursive: true })
  writeFileSync(folder, '')
  expect(saveBounds(file, PLACE)).toContain('window position not saved')
  rmSync(folder)
})

describe('bounds are fitted onto a screen', () => {
  const cases: [name: string, bounds: Partial<typeof PLACE>, screens: (typeof SCREEN)[], brought: object | null][] = [
    ['a window on the screen stays where it is', {}, [SCREEN], {}],
    ['a window may extend past the right edge', { x: 1820 }, [SCREEN], {}],
    ['a window may extend past the bottom edge', { y: 980 }, [SCREEN], {}],
    ['a window too far right is moved until enough of it is visible', { x: 1900 }, [SCREEN], { x: 1820 }],
    ['a window too far left is moved until enough of it is visible', { x: -950 }, [SCREEN], { x: -900 }],
    ['a window above the screen is moved down', { y: -650 }, [SCREEN], { y: 0 }],
    ['a window under a menu bar is moved below it', { y: -5 }, [{ ...SCREEN, y: 30, height: 1050 }], { y: 30 }],
    [
      'a window larger than the screen is shrunk',
      { x: -50, y: -50, width: 9000, height: 7000 },
      [SCREEN],
      { x: -50, y: 0, width: 1920, height: 1080 }
    ],
    ['a window off every screen is moved fully onto one', { x: 5000, y: -4000 }, [SCREEN], { x: 920, y: 0 }],
    [
      'a window off every screen is moved to the first screen',
      { x: -9000, y: 9000 },
      [SCREEN, { ...SCREEN, x: 1920 }],
      { x: 0, y: 380 }
    ],
    ['a window on the second screen stays there', { x: 1900 }, [SCREEN, { ...SCREEN, x: 1920 }], {}],
    ['the result is null without a screen', {}, [], null]
  ]
  test.each(cases)('%s', (_name, bounds, screens, brought) => {
    const from = { ...PLACE, ...bounds }
    expect(fitOnScreen(from, screens)).toEqual(brought === null ? null : { ...from, ...brought })
  })
})

test('a bounds file that is a pipe, is not text, or has a duplicate key gives null', ({ skip }) => {
  skip(process.platform === 'win32', 'Windows has no named pipes in folders')
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-bounds-'))
  const file = join(folder, 'window.json')
  execFileSync('mkfifo', [file])
  expect(readBounds(file)).toBeNull()
  expect(saveBounds(file, PLACE)).toBeNull()
  expect(readBounds(file)).toEqual(PLACE)
  const text = JSON.stringify(PLACE)
  writeFileSync(file, Buffer.from([0xff, ...Buffer.from(text)]))
  expect(readBounds(file)).toBeNull()
  writeFileSync(file, text.replace('{', '{"x":1,'))
  expect(readBounds(file)).toBeNull()
  writeFileSync(file, `\ufeff${text}`)
  expect(readBounds(file)).toEqual(PLACE)
  rmSync(folder, { recursive: true })
})
