/** The system's Firefox. Playwright drives only its own build, so this uses Puppeteer. */
import { type Browser, launch } from 'puppeteer-core'

/** Puppeteer's WebDriver BiDi connection, which its public types omit. */
interface Connection {
  send(method: string, params: object): Promise<{ result: { contexts?: { context: string }[] } }>
}

const LISTENER_MODULE = 'chrome://remote/content/shared/js-process-actors/WebDriverWorkerListenerActor.sys.mjs'

/**
 * In Firefox 153, a BiDi session listens for new workers. While it does, `new Worker` inside a worker waits for the
 * listener, and sometimes never returns. No preference turns the listener off, so this asks Firefox's own module to
 * remove it. In a version without that module, the script fails and changes nothing.
 */
async function removeWorkerListener(browser: Browser): Promise<void> {
  const { connection } = browser as Browser & { connection: Connection }
  const { result } = await connection.send('browsingContext.getTree', { 'moz:scope': 'chrome' })
  await connection.send('script.evaluate', {
    target: { context: result.contexts?.[0]?.context },
    expression: `ChromeUtils.importESModule('${LISTENER_MODULE}').unregisterWebDriverWorkerListenerActor()`,
    awaitPromise: false
  })
}

export async function openFirefox(extraPrefsFirefox: Record<string, unknown> = {}): Promise<Browser> {
  const browser = await launch({
    browser: 'firefox',
    executablePath: process.env['FIREFOX_PATH'] ?? '/usr/bin/firefox-esr',
    env: { ...process.env, MOZ_REMOTE_ALLOW_SYSTEM_ACCESS: '1' },
    defaultViewport: { width: 1440, height: 900 },
    timeout: 120_000,
    extraPrefsFirefox
  })
  try {
    await removeWorkerListener(browser)
    return browser
  } catch (cause) {
    await browser.close()
    throw cause
  }
}
