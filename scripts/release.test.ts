import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import releases from '../e2e/released/releases.json'
import { version } from '../package.json'

const NAMED = /torus-lab[-:](\d+\.\d+\.\d+)|newTag: (\d+\.\d+\.\d+)/g

test.each([
  'README.md',
  '.github/workflows/build.yml',
  'docs/run/install.md',
  'docs/run/kubernetes.md',
  'docs/teach/grading.md',
  'resources/kubernetes/ring/kustomization.yaml',
  'resources/kubernetes/window/kustomization.yaml'
])('%s names the version of package.json', (path) => {
  const named = [...readFileSync(path, 'utf8').matchAll(NAMED)].map(([, one, other]) => one ?? other)
  expect(new Set(named)).toEqual(new Set([version]))
})

test('the changelog mentions the version, and dates every release', () => {
  const headings = readFileSync('CHANGELOG.md', 'utf8').match(/(?<=^## )\d.*/gm) ?? []
  expect(headings[0]?.split(' ')[0]).toBe(version)
  for (const heading of headings) expect(heading).toMatch(/^\S+ \(\d{4}-\d\d-\d\d\)$/)
})

// Version 0.1.0 is covered by its stored files in src/main/lab/test/released.
test('every release in the changelog is pinned by `npm run pin`', () => {
  const released = readFileSync('CHANGELOG.md', 'utf8').match(/(?<=^## )\d+\.\d+\.\d+/gm)
  expect(['0.1.0', ...Object.keys(releases)].sort()).toEqual(released?.sort())
  const folders = readdirSync('e2e/released').filter((name) => /^[0-9a-f]{7}$/.test(name))
  expect(folders.sort()).toEqual(Object.values(releases).sort())
})
