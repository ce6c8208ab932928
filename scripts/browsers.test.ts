/** The page that `serve` and sharing send is built for the same browsers as the HTML file. */
import { globSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { ensureBuilt } from './lib/build.mjs'
import { inRoot } from './lib/project.mjs'

test('every `user-select` of the served page has the prefix that Safari needs', async () => {
  await ensureBuilt()
  const folder = inRoot('out/renderer/assets')
  const css = globSync('*.css', { cwd: folder })
    .map((name) => readFileSync(`${folder}/${name}`, 'utf8'))
    .join('')
  const plain = css.match(/(?<=[{;])user-select:\w+/g) ?? []
  expect(plain).toContain('user-select:none')
  expect(css.match(/(?<=-webkit-)user-select:\w+/g)).toEqual(plain)
})
