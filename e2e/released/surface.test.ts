/**
 * The current build must offer everything that a release offered. Each folder beside this file holds what one release added,
 * as `npm run pin` read it from the released commit, and is never edited.
 */
import { beforeAll, expect, test } from 'vitest'
import { lessonSchema } from '../../src/shared/formats/lesson'
import { scenarioSchema } from '../../src/shared/formats/scenario'
import { ROOT } from '../harness/process'
import { missingFacts } from './listings'
import { SURFACES, type Surfaces, surfacesOf } from './surface'

let current: Surfaces
beforeAll(async () => {
  current = await surfacesOf(ROOT, { scenarioSchema, lessonSchema })
})

test.each(SURFACES)('the released %s surface is still there', (name) => {
  expect(missingFacts(name, current[name])).toEqual([])
})

test.each([
  ['a route', 'openapi', 'POST /api/lab/share.start is shareStart', '0.4.0'],
  ['a field of a request', 'openapi', 'labResetRequest.successors: integer', '0.7.5'],
  ['a command', 'flags', 'torus-lab serve', '0.2.0'],
  ['a flag', 'flags', 'torus-lab levels --jobs', '0.7.0']
] as const)('the removal of %s is reported with the release that added it', (_, name, removed, version) => {
  const missing = missingFacts(name, (pinned) => current[name](pinned).filter((fact) => fact !== removed))
  expect(missing).toEqual([`${removed}, added in ${version}`])
})
