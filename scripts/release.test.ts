import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { version } from '../package.json'

const NAMED = /torus-lab[-:](\d+\.\d+\.\d+)|newTag: (\d+\.\d+\.\d+)/g

test.each([
  'README.md',
  '.github/workflows/build.yml',
  'docs/run/install.md',
  'docs/run/kubernetes.md',
  'resources/kubernetes/ring/kustomization.yaml',
  'resources/kubernetes/window/kustomization.yaml'
])('%s names the version of package.json', (path) => {
  const named = [...readFileSync(path, 'utf8').matchAll(NAMED)].map(([, one, other]) => one ?? other)
  expect(new Set(named)).toEqual(new Set([version]))
})

test('the changelog mentions the version', () => {
  expect(readFileSync('CHANGELOG.md', 'utf8')).toContain(`\n## ${version}\n`)
})
