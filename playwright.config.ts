import { availableParallelism } from 'node:os'
import { defineConfig } from '@playwright/test'
import type { HarnessOptions } from './e2e/harness/options'
import type { Target } from './e2e/window/test'
import { TEST_DEADLINE_MS } from './src/main/util/test/deadline'

/** Chromium without its calls home, as an ordinary user or as root. */
const chromiumArgs = [
  ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
  // No machine of ours has a GPU, and imitating one costs more than drawing without.
  '--disable-gpu',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-domain-reliability',
  '--disable-sync',
  '--no-first-run',
  '--no-default-browser-check'
]

/** The system's Chromium where the scripts found one, else Playwright's own. */
const chromium = {
  browserName: 'chromium' as const,
  launchOptions: {
    ...(process.env['CHROMIUM_PATH'] ? { executablePath: process.env['CHROMIUM_PATH'] } : {}),
    args: chromiumArgs
  }
}

/**
 * The window specs that run against the HTML file instead of a served lab. Their tests tagged `@first` run against
 * both. Those tagged `@served` need a process, a disk or a port.
 */
const ON_WEB = ['history/fork', 'keys/keys', 'nodes/faults', 'services/raft', 'teaching/lessons'].map(
  (name) => `${name}.spec.ts`
)
const SERVED = /@served/
const ONLY_ON_WEB = new RegExp(`^(?!.*@(served|first)).*(${ON_WEB.join('|').replaceAll('/', '.')})`)

/**
 * Tests of the desktop app share a display, so they run one at a time. If another window opens or closes over a test's
 * window between the press and the release of a click, the page loses that click.
 */
const ON_DISPLAY = { workers: 1 }

export default defineConfig<HarnessOptions, Target>({
  testDir: 'e2e',
  testMatch: '**/*.spec.ts',
  outputDir: 'test-results/artifacts',
  // One test keeps more than one processor busy. More workers only prolong each test, and its ring and frames with it.
  workers: availableParallelism(),
  fullyParallel: true,
  // One set of pictures for every machine: the window brings its fonts, and draws without a GPU.
  snapshotPathTemplate: 'e2e/pictures/{arg}{ext}',
  forbidOnly: Boolean(process.env['CI']),
  // Bounds for a busy machine; a test that passes takes a few seconds.
  timeout: 180_000,
  expect: { timeout: TEST_DEADLINE_MS },
  reporter: [['list'], ['json', { outputFile: process.env['PLAYWRIGHT_JSON_OUTPUT_NAME'] ?? 'test-results/e2e.json' }]],
  use: {
    viewport: { width: 1440, height: 900 },
    screenshot: 'only-on-failure',
    // Recording every test doubles its time: TRACE=1 asks for it.
    trace: process.env['TRACE'] ? 'retain-on-failure' : 'off'
  },
  // The patterns match absolute paths, so each names `e2e`: the project itself may be in a folder such as `electron`.
  projects: [
    {
      name: 'browser',
      testIgnore: [
        '**/e2e/electron/**',
        '**/e2e/packaged/**',
        '**/e2e/shots/**',
        '**/e2e/web/**',
        '**/e2e/platforms/**'
      ],
      grepInvert: ONLY_ON_WEB,
      // A reused page keeps its compiled scripts. Playwright resets its storage, routes and emulation between tests.
      use: { ...chromium, reuseContext: true, target: 'virtual' }
    },
    {
      name: 'web',
      testMatch: ['**/e2e/web/*.spec.ts', ...ON_WEB],
      testIgnore: '**/firefox.spec.ts',
      grepInvert: SERVED,
      use: { ...chromium, target: 'web' }
    },
    { name: 'firefox', testMatch: '**/e2e/web/firefox.spec.ts' },
    { name: 'shots', testMatch: '**/e2e/shots/**/*.spec.ts', use: chromium },
    { name: 'electron', testMatch: '**/e2e/electron/**/*.spec.ts', ...ON_DISPLAY },
    ...['webkit', 'wayland', 'kubernetes', 'wine'].map((name) => ({ name, testMatch: `**/platforms/${name}.spec.ts` })),
    // What `npm run package -- --dir` made.
    { name: 'packaged', testMatch: '**/e2e/packaged/**/*.spec.ts', ...ON_DISPLAY }
  ]
})
