/** The HTML file in WebKitGTK. Playwright drives only its own build of WebKit, so this test uses WebDriver. */
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { expect, test } from '@playwright/test'
import { listen } from '../../src/main/gateway/listen'
import { freePort } from '../harness/port'
import { startProgram, stopProgram } from '../harness/process'
import { EDITOR_FILE, WEB_URL } from '../harness/web'
import { USUAL_HEALTH } from '../web/test'
import { onTick, REFERENCE, replaceCode } from '../window/editor'

const HEALTH = '[data-testid=health]'
const ENTER = '\uE007'

/** Starts the driver and a browser. */
async function openWebKit() {
  const port = await freePort()
  const driver = startProgram('WebKitWebDriver', ['--host=127.0.0.1', `--port=${port}`])
  const request = async <T>(path: string, body?: unknown, method = body === undefined ? 'GET' : 'POST'): Promise<T> => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, body: JSON.stringify(body) })
    const { value } = (await response.json()) as { value: T }
    if (!response.ok) throw new Error(`${path}: ${JSON.stringify(value)}`)
    return value
  }
  await expect(() => request('/status')).toPass()
  const session = `/session/${(await request<{ sessionId: string }>('/session', { capabilities: {} })).sessionId}`
  const send = <T>(path: string, body?: unknown) => request<T>(session + path, body)
  return {
    send,
    run: <T>(script: string, ...args: unknown[]) => send<T>('/execute/sync', { script, args }),
    find: async (xpath: string) =>
      `/element/${Object.values(await send<object>('/element', { using: 'xpath', value: xpath }))[0]}`,
    close: () => request(session, undefined, 'DELETE').finally(() => stopProgram(driver))
  }
}

test('a node joins and a key is looked up in WebKit', async () => {
  const { send, run, find, close } = await openWebKit()
  const shows = (selector: string, text: string) =>
    expect.poll(() => run('return document.querySelector(arguments[0])?.textContent ?? ""', selector)).toContain(text)
  const click = async (name: string) => send(`${await find(`//button[normalize-space()="${name}"]`)}/click`, {})
  try {
    await send('/window/rect', { width: 1440, height: 950 })
    await send('/url', { url: WEB_URL })
    await run(`window.errors = []
      for (const type of ['error', 'unhandledrejection']) addEventListener(type, (e) => errors.push(String(e.message ?? e.reason)))`)
    await shows(HEALTH, USUAL_HEALTH)

    // A caption lasts about a second, so polling from outside the page can miss it.
    await run(`window.captions = new Set()
      new MutationObserver(() => captions.add(document.querySelector('[data-testid=caption]')?.textContent))
        .observe(document.body, { subtree: true, childList: true, characterData: true })`)
    await click('Add node')
    await expect.poll(() => run('return [...captions].join()')).toContain('I may be your predecessor')
    await shows(HEALTH, '17 nodes · ring ideal')
    await shows('[data-testid=caption]', 'Replay step by step')
    await click('Replay step by step')
    await shows('#root', 'looks up its own id')
    expect(await run('return getComputedStyle(document.querySelector(".term")).textDecorationLine')).toBe('underline')
    await click('Skip to live')

    const actions = ['keyDown', 'keyUp'].map((type) => ({ type, value: 'l' }))
    await send('/actions', { actions: [{ type: 'key', id: 'keyboard', actions }] })
    await send(`${await find('//form[@aria-label="Request"]//input[@aria-label="Key"]')}/value`, {
      text: `user:0007${ENTER}`
    })
    await shows('[data-testid=caption]', 'found at')
    await test.info().attach('window', { body: Buffer.from(await send<string>('/screenshot'), 'base64') })
    expect(await run('return errors')).toEqual([])
  } finally {
    await close()
  }
})

test('the editor stops a loop and passes the levels in WebKit', async () => {
  test.setTimeout(600_000)
  const { send, run, find, close } = await openWebKit()
  const shows = (selector: string, text: string) =>
    expect
      .poll(() => run('return document.querySelector(arguments[0])?.textContent ?? ""', selector), { timeout: 240_000 })
      .toContain(text)
  const runCode = async (source: string) => {
    await run(`(${replaceCode})(document.querySelector('.cm-content'), arguments[0])`, source)
    await send(`${await find('//button[starts-with(normalize-space(), "Run")]')}/click`, {})
  }
  // From file://, WebKit does not let a worker start another.
  const host = createServer((_, response) =>
    response.setHeader('content-type', 'text/html').end(readFileSync(EDITOR_FILE))
  )
  try {
    await send('/window/rect', { width: 1440, height: 950 })
    await send('/url', { url: `http://127.0.0.1:${await listen(host, 0)}/` })
    await shows('.workspace', 'must create the ring')
    await runCode(onTick('while True: pass'))
    await shows('.line-fault', 'while True: pass')
    await runCode(REFERENCE)
    await shows('.workspace', '5 of 5 levels passed')
    await shows(HEALTH, '6 nodes · ring ideal')
  } finally {
    host.close()
    await close()
  }
})
