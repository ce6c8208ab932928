/** The window and `status` when the saved ring does not start. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@playwright/test'
import { serveLab } from '../harness/lab'
import { startProgram } from '../harness/process'

test('a failed start shows its cause, and Try again opens the saved ring', { tag: '@ci' }, async ({ page }) => {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-data-'))
  const env = { TORUS_LAB_TOKEN: 'a-token-for-the-failed-start' }
  const first = await serveLab({ nodes: 2, sampleKeys: 5 }, ['--data', folder])
  const second = await serveLab({ nodes: 4, sampleKeys: 9 }, ['--data', folder], env)
  const status = () => startProgram(process.execPath, ['out/main/cli.cjs', 'status', '--at', second.origin], env).ended
  try {
    await page.goto(second.link)
    await expect(page.getByRole('heading', { name: 'The ring did not start' })).toBeVisible()
    await expect(page.getByRole('alert').filter({ hasText: `Data folder is in use: ${folder}` })).toBeVisible()
    expect(await status()).toBe(1)
    await page.getByRole('button', { name: 'Try again' }).click()
    const errors = page.getByText('Data folder is in use')
    await expect.poll(() => errors.count()).toBeGreaterThan(1)
    await first.stop()
    await page.getByRole('button', { name: 'Try again' }).click()
    await expect(page.getByTestId('health')).toContainText('2 nodes · ring ideal · 5 keys')
    await expect(page.locator('.toast', { has: errors })).toHaveCount(0)
    expect(await status()).toBe(0)
  } finally {
    await Promise.all([first.stop(), second.stop()])
    rmSync(folder, { recursive: true, force: true })
  }
})
