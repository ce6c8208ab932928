import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { version } from '../package.json'
import { releasesWith } from '../src/main/util/test/released'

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

test('`npm run pin` has saved the files of this version', () => {
  expect(releasesWith('config').at(-1)).toBe(version)
})
