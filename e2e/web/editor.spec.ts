/** The Python editor in its HTML file: running code, following a failure to its lines, and keeping the code. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { chromium, type Page } from '@playwright/test'
import { releasedPath } from '../../src/main/util/test/released'
import { ROOT, startProgram } from '../harness/process'
import { EDITOR_FILE, EDITOR_URL, tapLab, WEB_URL } from '../harness/web'
import { BEGINNER_MISTAKES } from '../programs/beginner/mistakes'
import { functionAt, leadsTo, programOf } from '../programs/beginner/programs'
import { expectClean } from '../window/axe'
import { EditorWindow, onTick, REFERENCE, STARTER } from '../window/editor'
import { typeAroundMarks } from '../window/typing'
import { expect, test } from './test'

const NOTIFY_TEST = 'if node.predecessor is None or between(src, node.predecessor, node.id):'

test.use({ viewport: { width: 1280, height: 720 } })

async function open(page: Page): Promise<EditorWindow> {
  await page.goto(EDITOR_URL)
  return new EditorWindow(page)
}

test('a failure leads to the tutorial and to the lines of the code', { tag: '@ci' }, async ({ page, win }) => {
  const editor = await open(page)
  await expect(editor.verdict).toContainText('It has no contact, so it must create the ring')
  await expect(editor.code).toContainText('TODO level 1')

  await editor.run(onTick('await call(node.id, "ping", when=object())'))
  await expect(editor.verdict).toContainText('TypeError')
  await expect(editor.faultLine).toContainText('when=object()')

  await editor.run(REFERENCE.replace(NOTIFY_TEST, 'if src:'))
  await editor.expectLevel(2, 'failed')
  await expect(editor.faultLine).toHaveCount(0)
  await editor.button('Tutorial').click()
  await expect(page.getByRole('heading', { name: 'Level 2: A ring' })).toBeInViewport()
  await editor.button('Show me').click()
  await expect(page.getByTestId('close-up')).toContainText('wrong predecessor')
  await expect(page.locator('.line-ran', { hasText: 'if src:' })).toBeInViewport()
  await expect(page.locator('.cm-line', { hasText: 'def notify' })).not.toHaveClass(/line-ran/)

  const right = async (selector: string) => page.locator(selector).evaluate((one) => one.getBoundingClientRect().right)
  expect((await page.locator('#stage').boundingBox())?.x).toBeGreaterThanOrEqual(await right('.workspace'))
  await expectClean(win, 'the lines of a wrong step')
})

test('a student corrects the red line key by key, and no other line changes', { tag: '@ci' }, async ({ page }) => {
  const editor = await open(page)
  const withLine = (line: string) => STARTER.replace('    # TODO level 1: without', `    ${line}\n$&`)
  await editor.run(withLine('node.successors = [me]'))
  await editor.faultLine.click()
  await page.keyboard.press('End')
  for (const _ of 'me]') await page.keyboard.press('Backspace')
  await page.keyboard.type('node.id]')
  expect(await editor.download()).toBe(withLine('node.successors = [node.id]'))
})

test('keys on and beside marked lines edit the text as they edit plain text', { tag: '@ci' }, async ({ page }) => {
  const editor = await open(page)
  await editor.expectLevel(1, 'failed')
  await typeAroundMarks(page)
})

test('a finished program runs the live ring, and its download is graded 100', async ({ page, win }) => {
  test.slow()
  const editor = await open(page)
  await editor.run(REFERENCE)
  await editor.expectLevel(5, 'passed')
  const finished = page.getByRole('region', { name: 'Finished' })
  await expect(finished.getByRole('button', { name: 'Download node.py to hand in' })).toBeInViewport()
  await expect(editor.verdict).not.toContainText('failed')
  await expectClean(win, 'the finished assignment')
  await win.expectIdeal(6)
  await editor.paste(`${REFERENCE}\n# Edited.\n`)
  await finished.getByRole('button', { name: 'Lost messages' }).click()
  await editor.expectLevel(6, 'failed')
  await editor.expectLevel(5, 'passed')
  await expect(page.getByText('5 of 5 levels passed')).toBeVisible()
  const folder = test.info().outputPath('ada')
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'node.py'), await editor.download())
  const grade = startProgram(process.execPath, [
    join(ROOT, 'out/main/cli.cjs'),
    'grade',
    folder,
    '--out',
    `${folder}-grades`
  ])
  expect(await grade.ended, grade.output()).toBe(0)
  expect(grade.output()).toContain('100 of 100')
})

test('a forgotten await is marked, with the output and a line that grading may not run', async ({ page, win }) => {
  const editor = await open(page)
  await editor.button('Tutorial').click()
  const tutorial = page.getByRole('article', { name: 'Tutorial' })
  await expect(tutorial).not.toContainText(/whenever you save|torus-lab|--level/)
  const heading = tutorial.getByRole('heading', { name: 'Level 4: Fingers' })
  await heading.scrollIntoViewIfNeeded()

  const store = 'node.store[body["key"]] = body["value"]'
  const printing = (line: string): string =>
    programOf({ name: line, level: 1, edits: [[store, `${store}\n    print(f"put {body["key"]}")\n    ${line}`]] })
  await editor.run(printing('call(node.id, "tick")'))
  await expect(editor.verdict).toContainText('call is called without await')
  await expect(editor.faultLine).toContainText('call(node.id, "tick")')
  await expect(page.locator('.line-warning')).toContainText('print(f"put')
  await expect(page.locator('.warning-note')).toContainText('Python 3.9')
  await expect(page.getByText('may fail in grading')).toBeVisible()
  await expect(page.getByRole('group', { name: 'Output' })).toHaveText('64cf put key:1')
  await expect(heading).toBeInViewport()
  await expectClean(win, 'a marked line with output')

  await editor.run(printing('pass'))
  await editor.expectLevel(2, 'failed')
  await editor.expectLevel(1, 'passed')
  await expect(page.getByRole('group', { name: 'Output' })).toContainText('put key:1')
  await editor.button('Tutorial').click()
  await editor.button('Tutorial').click()
  await expect(heading).toBeInViewport()
})

test("each of a beginner's mistakes leads to the student's code in the editor too", async ({ page }) => {
  test.setTimeout(BEGINNER_MISTAKES.length * 60_000)
  const editor = await open(page)
  await editor.expectLevel(1, 'failed')
  const playsAll = process.env['TORUS_LAB_PROGRAM_SEEDS'] !== undefined
  for (const mistake of BEGINNER_MISTAKES.filter((_, i) => playsAll || i % 8 === 0)) {
    const source = programOf(mistake)
    await editor.run(source)
    await expect(page.getByText(/playing level/)).toBeHidden()
    const hint = editor.button('Hint')
    if ((await hint.getAttribute('aria-expanded')) === 'false') await hint.click()
    const words = await editor.verdict.evaluate((verdict) => {
      const copy = verdict.cloneNode(true) as Element
      for (const code of copy.querySelectorAll('code')) code.replaceWith(`\`${code.textContent}\``)
      return copy.textContent
    })
    const [text] = await editor.faultLine.allTextContents()
    const line = source.split('\n').findIndex((one) => one === text) + 1
    const marked = text === undefined ? undefined : functionAt(source, line)
    expect.soft(words, mistake.name).toMatch(mistake.message)
    expect.soft(marked, mistake.name).not.toBe('plumbing')
    expect.soft(leadsTo(mistake, marked, words), `${mistake.name}: ${words}`).toBe(true)
  }
})

test('on an upright tablet, Show me leaves the marked lines in view', async ({ page }) => {
  await page.setViewportSize({ width: 768, height: 954 })
  const editor = await open(page)
  await editor.button('Show me').click()
  await expect(page.getByTestId('close-up')).toBeInViewport()
  await expect(page.getByText('The lines that ran in this step are marked')).toBeInViewport()
  await expect(page.locator('.line-ran').first()).toBeInViewport()
})

test('an exception that only the live ring meets marks its line', async ({ page, win }) => {
  const editor = await open(page)
  await editor.run(REFERENCE.replace('def read(src, body):\n', '$&    assert body["key"] != "mine"\n'))
  await win.expectIdeal(6)
  await page.getByRole('form', { name: 'Request' }).getByLabel('Key').fill('mine')
  await win.button('Get').click()
  await expect(editor.faultLine).toContainText('assert body["key"]')

  // The node that has crashed stays on the ring for a moment after the next run begins.
  await editor.paste(REFERENCE)
  const marks = await page.evaluateHandle(() => {
    const seen: string[] = []
    const note = () => seen.push(...[...document.querySelectorAll('.line-fault')].map((line) => line.textContent))
    new MutationObserver(note).observe(document.body, { subtree: true, childList: true, attributes: true })
    return seen
  })
  await editor.button(/^Run Ctrl|^Run$/).click()
  await expect(editor.code).toBeFocused()
  await editor.expectLevel(2, 'passed')
  expect(await marks.jsonValue()).toEqual([])
})

test('typing indents, searches and undoes, and triggers no shortcut of the lab', async ({ page, win }) => {
  const editor = await open(page)
  await page.getByText('# TODO level 2: otherwise').click()
  await page.keyboard.press('End')
  await page.keyboard.type('\nif n:\nreturn x\nelse:\npass')
  expect(await editor.download()).toContain('\n    if n:\n        return x\n    else:\n        pass\n')
  await editor.code.press('ControlOrMeta+f')
  await page.keyboard.type('return x')
  await expect(page.locator('.cm-searchMatch')).toHaveText('return x')
  await expect(win.inspector).toBeHidden()
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme })
    await expect(page.locator('html')).toHaveAttribute('data-theme', colorScheme)
    await expectClean(win, `the editor, ${colorScheme}`)
  }
  await editor.code.press('ControlOrMeta+z')
  expect(await editor.download()).not.toContain('    else:\n        pass\n')
})

test('the pseudocode of the tutorial can be typed line by line, with Backspace only where a block ends', async ({
  page
}) => {
  const tutorial = readFileSync(join(ROOT, 'docs/learn/build-your-own-chord.md'), 'utf8')
  const blocks = [...tutorial.matchAll(/^```text\n([^`]*:\n {4}[^`]*)```/gm)].map(([, block]) => block)
  const lines = blocks
    .join('')
    .split('\n')
    .filter((line) => line !== '')
  expect(lines.length).toBeGreaterThan(50)
  const editor = await open(page)
  await editor.code.press('ControlOrMeta+a')
  let depth = 0
  for (const line of lines) {
    const wanted = line.search(/\S/) / 4
    for (; depth > wanted; depth--) await page.keyboard.press('Backspace')
    await page.keyboard.insertText(line.trim())
    await page.keyboard.press('Enter')
    depth = wanted + Number(/:\s*(#.*)?$/.test(line))
  }
  expect((await editor.download()).trimEnd()).toBe(lines.join('\n'))
})

test('the code outlasts a reload, and two tabs share it', { tag: '@ci' }, async ({ page, context }) => {
  const first = await open(page)
  await first.paste('# one')
  const second = await open(await context.newPage())
  await second.code.press('End')
  await second.code.pressSequentially(' two')
  await expect(first.code).toHaveText('# one two')
  await second.page.close()

  await first.choose('Replace with the starter')
  await expect(first.code).toContainText('A Chord node')
  await page.reload()
  expect(await first.download()).toBe(STARTER)
  await first.choose(/^Replaced .* 1 line$/)
  await expect(first.code).toHaveText('# one two')
})

test('the saved code of 0.6.0 opens with its earlier version', { tag: '@ci' }, async ({ page }) => {
  const stored = JSON.parse(readFileSync(releasedPath('0.6.0/editor-storage.json'), 'utf8')) as Record<string, string>
  await tapLab(page, { isHeld: true })
  const editor = await open(page)
  await page.evaluate((items) => void Object.assign(localStorage, items), stored)
  await page.reload()
  expect(await editor.download()).toBe('# my second attempt\n')
  await editor.choose(/^Replaced .* 1 line$/)
  await expect(editor.code).toHaveText('# my first attempt')
})

test('the saved code of 0.5.0 opens, and replaced code outlasts a reload', { tag: '@ci' }, async ({ page }) => {
  const file = releasedPath('0.5.0/editor-storage.json')
  const stored = JSON.parse(readFileSync(file, 'utf8')) as Record<string, string>
  const { source } = JSON.parse(stored['torus-lab.code']!) as { source: string }
  // These checks need no Python.
  await tapLab(page, { isHeld: true })
  const editor = await open(page)
  // An init script would run again at the reload, and could restore these items over the newer ones.
  await page.evaluate((items) => void Object.assign(localStorage, items), stored)
  await page.reload()
  expect(await editor.download()).toBe(source)
  for (const text of ['# a\n# b', '# c\n# d\n# e']) {
    await editor.open(Buffer.from(text))
    await expect(editor.code).toContainText(text.slice(0, 3))
  }
  await editor.paste('# pasted\n\n\n# over')
  await page.reload()
  const versions = [
    [/^Replaced earlier/, '# my first attempt\n'],
    [/ 2 lines$/, '# a\n# b'],
    [/ 3 lines$/, '# c\n# d\n# e'],
    [/ \d{3} lines$/, source]
  ] as const
  for (const [label, text] of versions) {
    await editor.choose(label)
    await expect(editor.code).toContainText(text.slice(0, 3))
    expect(await editor.download()).toBe(text)
  }
})

test('a menu that was opened before the lab is ready stays open', { tag: '@ci' }, async ({ page }) => {
  await tapLab(page, { isHeld: true })
  const editor = await open(page)
  await editor.button('More editor commands').click()
  const item = page.getByRole('menuitem', { name: 'Replace with the starter' })
  await expect(item).toBeVisible()
  await page.evaluate(() => window.labTap.release())
  await expect(editor.button(/^Run Ctrl|^Run$/)).toBeEnabled()
  await expect(item).toBeVisible()
})

test('the code outlasts a crash of the browser', async ({ launchOptions }) => {
  const launch = () => chromium.launchPersistentContext(test.info().outputPath('profile'), launchOptions)
  const before = await launch()
  const editor = await open(await before.newPage())
  await editor.paste('# typed just before the crash')
  // A read is queued behind the write, so the write has been committed when it ends.
  await editor.page.evaluate(
    () =>
      new Promise((resolve) => {
        const request = indexedDB.open('torus-lab.code')
        request.onsuccess = () => (request.result.transaction('files').objectStore('files').count().onsuccess = resolve)
      })
  )
  const closed = new Promise((resolve) => before.on('close', resolve))
  void (await before.newCDPSession(editor.page)).send('Browser.crash').catch(() => undefined)
  await closed
  const after = await launch()
  try {
    await expect((await open(await after.newPage())).code).toHaveText('# typed just before the crash')
  } finally {
    await after.close()
  }
})

test('Open reads files as editors on Windows save them, and refuses others', async ({ page, win: _win }) => {
  const editor = await open(page)
  const text = '# café\r\nx = 1\r\n'
  for (const file of [Buffer.from(`\ufeff${text}`), Buffer.from(`\ufeff${text}`, 'utf16le')]) {
    await editor.paste('# before')
    await editor.open(file)
    await expect(editor.code).toContainText('café')
    expect(await editor.download()).toBe('# café\nx = 1\n')
  }
  await editor.code.press('ControlOrMeta+z')
  await editor.open(Buffer.from(text, 'latin1'))
  await expect(page.getByText('line 1: not UTF-8: "# caf\ufffd" (save the file as UTF-8)').first()).toBeVisible()
  await editor.open(Buffer.from([0x50, 0x4b, 3, 4, 0, 0]))
  await expect(page.getByText('node.py: file is not plain text').first()).toBeVisible()
  await expect(editor.code).toHaveText('# before')
})

test('in a frame without storage, on a phone, it runs and keeps Download in view', async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 })
  const course = `<body style="margin:0"><iframe src="http://lab.test/" sandbox="allow-scripts allow-downloads"
    style="display:block;border:0;width:100%;height:100vh"></iframe>`
  await page.route('http://*.test/**', (route) =>
    route.fulfill({
      contentType: 'text/html',
      body: route.request().url().startsWith('http://lab.') ? readFileSync(EDITOR_FILE) : course
    })
  )
  await page.goto('http://course.test/')
  const frame = page.frameLocator('iframe')
  await expect(frame.getByRole('group', { name: 'Verdict' })).toContainText('must create the ring')
  await expect(frame.getByText('cannot store your code')).toBeInViewport()
  await expect(frame.getByRole('button', { name: 'Download' })).toBeInViewport()
})

test('the file without Python links to the editor', async ({ page, win }) => {
  await page.goto(WEB_URL)
  await win.chooseFromMenu('More', 'Build Chord')
  await expectClean(win, 'how to start')
  const opened = page.context().waitForEvent('page')
  await page.getByRole('region', { name: 'How to start' }).getByRole('link').click()
  await expect(new EditorWindow(await opened).code).toContainText('TODO level 1')
})

test('Ctrl S never reaches the browser, wherever the focus is', async ({ page }) => {
  const editor = await open(page)
  const prevented = await page.evaluateHandle(() => {
    const seen: boolean[] = []
    addEventListener('keydown', (event) => event.key === 's' && seen.push(event.defaultPrevented))
    return seen
  })
  await editor.code.press('ControlOrMeta+s')
  await editor.button(/^Run Ctrl|^Run$/).click()
  await page.keyboard.press('ControlOrMeta+s')
  expect(await prevented.jsonValue()).toEqual([true, true])
})
