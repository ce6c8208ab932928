/** What each tier of tests runs (CONTRIBUTING.md). nightly-searches.ts has the nightly tier. */
import { CI_TESTS, FULL_TESTS } from './electron-node.mjs'
import { PLATFORMS } from './platforms.mjs'

export interface Tier {
  /** The suites of scripts/test.mjs, in order. */
  suites: readonly string[]
  /** The projects of vitest.config.ts that the suite `unit` runs. */
  projects: readonly string[]
  /** Playwright's arguments that select the end-to-end tests. */
  tag: readonly string[]
  /** The filters of the unit tests that run on Electron's Node. */
  onElectronNode?: readonly string[]
  withoutDeb?: true
}

/** The suites that a release may not skip, besides the checks. */
export const REQUIRED_SUITES = ['unit', 'electron-node', 'simulator', 'browser', 'firefox', 'electron', 'packaged']

const QUICK: Tier = { suites: ['unit', 'electron', 'browser'], projects: ['pure', 'ring'], tag: ['--grep=@first'] }

const CI: Tier = {
  suites: REQUIRED_SUITES.filter((suite) => suite !== 'firefox'),
  projects: [...QUICK.projects, 'searches', 'rings', 'programs'],
  tag: ['--grep=@first|@ci'],
  onElectronNode: CI_TESTS,
  withoutDeb: true
}

const FULL: Tier = {
  suites: ['checks', ...REQUIRED_SUITES, ...Object.keys(PLATFORMS)],
  projects: [...CI.projects, 'full'],
  tag: [],
  onElectronNode: FULL_TESTS
}

export const TIERS = { quick: QUICK, ci: CI, full: FULL }
