/** The short form of `machines`, in its own namespaces. Skipped where those cannot be created, except in CI. */
import { spawn } from 'node:child_process'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { EXIT } from '../../startup/exit-codes'
import { buildCli } from './built-cli'
import { ran } from './testing'

let outDir: string
beforeAll(async () => {
  outDir = await buildCli()
})
afterAll(() => rm(outDir, { recursive: true, force: true }))

test('no acknowledged write is lost while hosts are killed, cut off and restarted', async (context) => {
  const child = spawn(process.execPath, [join(outDir, 'cli.cjs'), 'machines', '--short'])
  let [out, errors] = ['', '']
  child.stdout.on('data', (chunk) => (out += String(chunk)))
  child.stderr.on('data', (chunk) => (errors += String(chunk)))
  const code = await new Promise((resolve) => child.on('close', resolve))
  const mustRun = process.env['CI'] !== undefined && process.getuid?.() === 0
  if (code === EXIT.notHere && !mustRun) return context.skip(errors.trim())
  expect([code, errors], out).toEqual([0, ''])
  for (const what of ['was killed', 'is back', 'is cut off', 'is healed', 'were restarted']) expect(out).toContain(what)
  expect(out).toMatch(/\n[1-9]\d* writes acknowledged, \d+ failed, 0 keys lost\n$/)
}, 900_000)

test('a bad option is named', async () => {
  expect(await ran('machines', '--hosts', '3')).toMatchObject({ code: 2, err: expect.stringContaining('--hosts') })
})
