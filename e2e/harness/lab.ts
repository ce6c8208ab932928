/**
 * Fixtures for window tests in a browser. Each test gets its own lab, served by the built CLI, with `page` already open
 * on it.
 */
import { test as base, expect } from '@playwright/test'
import type { HarnessOptions } from './options'
import { forgetSavedItems, type Running, startProgram, stopProgram } from './process'

export interface ServedLab {
  /** `http://127.0.0.1:port`, without a token. */
  readonly origin: string
  readonly port: number
  /** The single-use sign-in link, which `page` has already used. */
  readonly link: string
  readonly program: Running
  /** Stops the lab and returns its exit code. */
  stop(): Promise<number | NodeJS.Signals>
}

/** Starts a lab with `serve` and waits until its ring is running. */
export function serveLab(
  { nodes, sampleKeys }: HarnessOptions,
  more: string[] = [],
  env: Record<string, string> = {}
): Promise<ServedLab> {
  forgetSavedItems()
  const args = ['out/main/cli.cjs', 'serve', '--no-open', '--port=0', `--nodes=${nodes}`, `--sample-keys=${sampleKeys}`]
  return untilServed(startProgram(process.execPath, [...args, ...more], env))
}

/** Starts an empty lab on virtual time (`virtual-lab.ts`). */
export function serveVirtualLab(): Promise<ServedLab> {
  return untilServed(startProgram(process.execPath, ['out/e2e/virtual-lab.cjs']))
}

async function untilServed(program: Running): Promise<ServedLab> {
  const [link = '', origin = '', port = ''] = await program.prints(/(http:\/\/127\.0\.0\.1:(\d+))\/\?token=\S+/)
  await program.prints(/running with \d+ sample keys?\.|The lab is empty|did not start|are incomplete/)
  let stopped: Promise<number | NodeJS.Signals> | undefined
  const stop = () => (stopped ??= stopProgram(program))
  return { origin, port: Number(port), link, program, stop }
}

export const test = base.extend<HarnessOptions & { lab: ServedLab }>({
  nodes: [8, { option: true }],
  sampleKeys: [40, { option: true }],
  lab: async ({ nodes, sampleKeys }, use) => {
    const lab = await serveLab({ nodes, sampleKeys })
    await use(lab)
    await lab.stop()
  },
  page: async ({ page, lab }, use) => {
    const errors: string[] = []
    page.on('pageerror', (error) => errors.push(error.stack ?? error.message))
    await page.goto(lab.link)
    await use(page)
    expect(errors, 'errors in the page').toEqual([])
  }
})

export { expect }
