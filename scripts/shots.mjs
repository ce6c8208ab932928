// npm run shots: captures the pictures and the film in docs/images from a real lab
// (e2e/shots/*.spec.ts).
// With `-- --pictures`, retakes the baselines of each pictures.spec.ts whose comparison fails, so that the others add
// nothing to the history. Other arguments go to Playwright.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { buildVirtualLab, ensureBuilt } from './lib/build.mjs'
import { ensureInstalled } from './lib/install.mjs'
import { inRoot, runScript, runTool, print } from './lib/project.mjs'
import { setUpChromium } from './lib/setup.mjs'
import { ensureWebBuilt } from './lib/web-files.mjs'

const SETS = {
  shots: { folder: 'docs/images', args: ['--project=shots'] },
  pictures: {
    folder: 'e2e/pictures',
    args: ['--project=browser', 'pictures.spec.ts', '--update-snapshots=changed']
  }
}

await runScript(async () => {
  await ensureInstalled()
  await ensureBuilt()
  await buildVirtualLab()
  await ensureWebBuilt()
  const { path, missing } = await setUpChromium()
  if (missing !== undefined) throw new Error(missing)
  const given = process.argv.slice(2)
  const { folder, args } = given.includes('--pictures') ? SETS.pictures : SETS.shots
  const rest = given.filter((arg) => arg !== '--pictures')
  const env = { ...process.env, ...(path === undefined ? {} : { CHROMIUM_PATH: path }) }
  const { code } = await runTool('@playwright/test/cli.js', ['test', ...args, ...rest], { env })
  await shrink(inRoot(folder))
  return code
})

/** Reduces each PNG in a folder to a 256-colour palette (`effort` implies that), if this makes it smaller. */
async function shrink(folder) {
  const { default: sharp } = await import('sharp')
  let saved = 0
  for (const name of readdirSync(folder).filter((file) => file.endsWith('.png'))) {
    const file = `${folder}/${name}`
    const before = readFileSync(file)
    // Reducing a picture twice would change it on every run.
    if ((await sharp(before).metadata()).isPalette) continue
    const after = await sharp(before).png({ compressionLevel: 9, effort: 10, adaptiveFiltering: true }).toBuffer()
    if (after.length >= before.length) continue
    writeFileSync(file, after)
    saved += before.length - after.length
  }
  print(`Pictures are ${Math.round(saved / 1024)} KiB smaller.`)
}
