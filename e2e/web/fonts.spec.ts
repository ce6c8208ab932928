/** The bundled fonts draw all of our own texts, so that the window and its pictures look the same on every machine. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from '@playwright/test'
import { expect, test } from '../window/test'

const ROOT = join(import.meta.dirname, '../..')
/** Tests, and code that writes only to a terminal or to files for other programs. */
const NOT_IN_WINDOW = /\.test\.|\/(test|released|pictures|fonts|cli|gateway|verify)\//
const COMMENT = /^\s*(\/\/|\/\*|\*).*$/gm

/** Every character beyond ASCII in the texts that can reach the window. */
function ownCharacters(): string[] {
  const files = ['src', 'resources/lessons', 'resources/levels', 'resources/scenarios']
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((path) => `${folder}/${path}`)
    )
    .filter((path) => /\.(tsx?|css|jsonc)$/.test(path) && !NOT_IN_WINDOW.test(path))
  const texts = files.map((path) => readFileSync(join(ROOT, path), 'utf8').replace(COMMENT, ''))
  return [...new Set(texts.join('').match(/[^\p{ASCII}\p{C}\p{Z}]/gu))]
}

/** The characters that the browser draws with a font of the system in a page or an SVG document. */
async function drawnBySystem(page: Page, families: string[], characters: string[]): Promise<string[]> {
  const samples = families.flatMap((family) =>
    [400, 600].flatMap((weight) => characters.map((character) => ({ family, weight, character })))
  )
  await page.evaluate(async (all) => {
    const SVG = 'http://www.w3.org/2000/svg'
    const svg = document.createElementNS(SVG, 'svg')
    for (const { family, weight, character } of all) {
      const text = svg.appendChild(document.createElementNS(SVG, 'text'))
      text.setAttribute('class', 'font-sample')
      text.setAttribute('font-family', family)
      text.setAttribute('font-weight', String(weight))
      text.textContent = character
    }
    document.documentElement.append(svg)
    await Promise.all(all.map((one) => document.fonts.load(`${one.weight} 12px ${one.family}`, one.character)))
    svg.getBoundingClientRect()
  }, samples)
  const session = await page.context().newCDPSession(page)
  await session.send('DOM.enable')
  await session.send('CSS.enable')
  const { root } = await session.send('DOM.getDocument')
  const { nodeIds } = await session.send('DOM.querySelectorAll', { nodeId: root.nodeId, selector: '.font-sample' })
  const used = await Promise.all(nodeIds.map((nodeId) => session.send('CSS.getPlatformFontsForNode', { nodeId })))
  await session.detach()
  const isBundled = (i: number) => used[i]?.fonts[0]?.isCustomFont === true
  return [...new Set(samples.filter((_, i) => !isBundled(i)).map(({ character }) => character))]
}

test(
  'the HTML file and its exported pictures hold every character of our texts',
  { tag: '@ci' },
  async ({ win, page }) => {
    const families = ["'Inter Variable'", "'JetBrains Mono Variable'"]
    // The last character is not bundled, which shows that the check can fail.
    const characters = [...ownCharacters(), 'Ж']
    expect(characters).toContain('→')

    const download = page.waitForEvent('download')
    await win.command('Export picture as SVG')
    const picture = await page.context().newPage()
    const path = test.info().outputPath('ring.svg')
    await (await download).saveAs(path)
    await picture.goto(`file://${path}`)

    expect(await drawnBySystem(page, families, characters), 'in the window').toEqual(['Ж'])
    expect(await drawnBySystem(picture, families, characters), 'in the picture').toEqual(['Ж'])
  }
)
