import { launch } from 'puppeteer-core'
const b = await launch({
  browser: 'firefox',
  executablePath: '/usr/bin/firefox-esr',
  defaultViewport: { width: 1440, height: 900 },
  timeout: 100000
})
try {
  const p = await b.newPage()
  p.on('pageerror', (e) => console.log('ERR', e))
  p.on('console', (m) => console.log('CON', m.text()))
  await p.evaluateOnNewDocument(() => {
    window.log = []
    window.Worker = class extends Worker {
      constructor(...a) {
        super(...a)
        window.w = this
        this.addEventListener('error', (e) => log.push('E ' + e.message))
        this.addEventListener('message', ({ data }) => {
          if (data.t !== 'frame') return
          const f = JSON.parse(data.parts.join(''))
          if (f.id === -1) window.rep = f.reply
          if (f.update)
            log.push(
              [
                Math.round(performance.now()),
                Math.round(f.update.atMs),
                f.update.keys,
                JSON.stringify(f.update.tasks),
                (f.update.events ?? [])
                  .filter((e) => /error|dead|user|keys-/.test(e.type))
                  .map((e) => JSON.stringify(e).slice(0, 200))
                  .slice(0, 3)
              ].join(' ')
            )
        })
      }
    }
  })
  await p.goto('file:///tmp/wt/web/dist/torus-lab.html')
  await new Promise((r) => setTimeout(r, 14000))
  console.log((await p.evaluate(() => log.slice(0, 40))).join('\n').slice(0, 5000))
  console.log(await p.$eval('[data-testid=health]', (e) => e.textContent))
  await p.screenshot({ path: '/tmp/web-ff.png' })
} finally {
  await b.close()
}
