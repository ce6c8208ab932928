/** The editor's page, as a student uses it. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, type Locator, type Page } from '@playwright/test'
import { ROOT } from '../harness/process'
import { chooseFile } from './choose-file'

export const STARTER = readFileSync(join(ROOT, 'resources/starters/node.py'), 'utf8')
export const REFERENCE = readFileSync(join(ROOT, 'e2e/programs/reference/recursive.py'), 'utf8')

/** The reference, with these lines at the start of its tick. */
export const onTick = (...lines: string[]): string =>
  REFERENCE.replace('def tick(src, body):\n', (head) => head + lines.map((line) => `    ${line}\n`).join(''))

/** Runs in the page, in any browser: replaces the text of the editor's element, as by selecting all and pasting. */
export function replaceCode(element: Element, text: string): void {
  const isMac = navigator.platform.startsWith('Mac')
  element.dispatchEvent(new KeyboardEvent('keydown', { key: 'a', ctrlKey: !isMac, metaKey: isMac, bubbles: true }))
  const clipboardData = new DataTransfer()
  clipboardData.setData('text/plain', text)
  // Firefox ignores the data that is passed to a ClipboardEvent.
  element.dispatchEvent(Object.assign(new Event('paste', { bubbles: true }), { clipboardData }))
}

export class EditorWindow {
  readonly page: Page
  readonly code: Locator
  readonly verdict: Locator
  readonly faultLine: Locator

  constructor(page: Page) {
    this.page = page
    this.code = page.getByRole('textbox', { name: 'node.py' })
    this.verdict = page.getByRole('group', { name: 'Verdict' })
    this.faultLine = page.locator('.line-fault')
  }

  button(name: string | RegExp): Locator {
    return this.page.getByRole('button', { name, exact: true })
  }

  paste(source: string): Promise<void> {
    return this.code.evaluate(replaceCode, source)
  }

  async run(source: string): Promise<void> {
    await expect(this.button(/^Run Ctrl|^Run$/)).toBeEnabled()
    await this.paste(source)
    await this.code.press('Control+Enter')
  }

  async open(buffer: Buffer): Promise<void> {
    await chooseFile(this.page, () => this.button('Open').click(), { name: 'node.py', mimeType: 'text/plain', buffer })
  }

  /** The text of the downloaded file. */
  async download(): Promise<string> {
    const download = this.page.waitForEvent('download')
    await this.button('Download').click()
    expect((await download).suggestedFilename()).toBe('node.py')
    return readFileSync(await (await download).path(), 'utf8')
  }

  async choose(item: string | RegExp): Promise<void> {
    await this.button('More editor commands').click()
    await this.page.getByRole('menuitem', { name: item }).click()
  }

  expectLevel(level: number, outcome: 'passed' | 'failed'): Promise<void> {
    const rows = this.page.getByRole('list', { name: 'Levels' }).getByRole('listitem')
    return expect(rows.nth(level - 1)).toHaveAttribute('data-outcome', outcome, { timeout: 150_000 })
  }
}
