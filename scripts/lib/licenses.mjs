/** Collects the licence texts of all shipped dependencies except Electron, which ships its own. */
import { existsSync, readFileSync, readdirSync } from 'node:fs'
import { inRoot } from './project.mjs'

const BUNDLES = ['main', 'preload', 'renderer']
const LICENCE_FILE = /^(licen[cs]e|copying|notice)(\.|-|$)/i

/** The licences that the build listed for each bundle. */
function bundled() {
  return BUNDLES.flatMap((name) => JSON.parse(readFileSync(inRoot('out', name, 'licenses.json'), 'utf8')))
}

/** The installed runtime dependencies. */
function installed() {
  const { packages } = JSON.parse(readFileSync(inRoot('package-lock.json'), 'utf8'))
  return Object.entries(packages)
    .filter(([path, { dev, devOptional }]) => path !== '' && !dev && !devOptional && existsSync(inRoot(path)))
    .map(([path, { version, license }]) => {
      const file = readdirSync(inRoot(path)).find((name) => LICENCE_FILE.test(name))
      return {
        name: path.slice(path.lastIndexOf('node_modules/') + 'node_modules/'.length),
        version,
        identifier: license,
        ...(file === undefined ? {} : { text: readFileSync(inRoot(path, file), 'utf8').trim() })
      }
    })
}

/** Every dependency inside the package, once, by name: `{ name, version, identifier, text }`. */
export function licences() {
  const found = new Map()
  for (const one of [...installed(), ...bundled()]) {
    const key = `${one.name}@${one.version}`
    if (found.get(key)?.text === undefined) found.set(key, one)
  }
  return [...found.values()].sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0))
}

/** The licence file for the package. A dependency without a licence text gets a link to its SPDX entry. */
export function licenceText() {
  const all = licences()
  const parts = all.map(
    ({ name, version, identifier, text }) =>
      `${name} ${version} (${identifier ?? 'no identifier'})\n\n${text ?? `The package has no licence text: https://spdx.org/licenses/${identifier}.html`}`
  )
  const head = `Torus Lab contains these ${all.length} packages. Its own licence is in LICENSE.txt, those of Electron and Chromium are in\nLICENSE.electron.txt and LICENSES.chromium.html.`
  return `${[head, ...parts].join(`\n\n${'-'.repeat(100)}\n\n`)}\n`
}
