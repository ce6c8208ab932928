import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@playwright/test'
import { startProgram, stopProgram } from '../harness/process'

test('the desktop app serves the REST API on request', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-api-'))
  const token = 'a-token-that-is-in-a-file'
  writeFileSync(join(folder, 'token'), token)
  const profile = ['--nodes=2', '--sample-keys=7', `--user-data-dir=${folder}`]
  const api = ['--api-port=0', `--token-file=${join(folder, 'token')}`]
  const program = startProgram('npm', ['start', '--', ...profile, ...api])
  const [, origin] = await program.prints(/REST API: (http:\/\/127\.0\.0\.1:\d+)\/api \(token from /)
  await program.prints(/2 nodes are running with 7 sample keys\./)
  const get = (path: string, headers = {}) => fetch(`${origin}${path}`, { headers })
  expect((await get('/api/node/info')).status).toBe(401)
  const metrics = await get('/metrics', { authorization: `Bearer ${token}` })
  expect(await metrics.text()).toContain('\ntorus_keys 7\n')
  expect(await stopProgram(program)).toBe(0)
  await expect(get('/health')).rejects.toThrow()
})
