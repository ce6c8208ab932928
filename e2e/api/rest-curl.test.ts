/** Runs the curl commands of docs/reference/rest.md as a reader would paste them. */
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { ok, settled } from '../../src/main/lab/test/testing'
import { ring, restOf, TOKEN } from './rest-harness'

const PAGE = new URL('../../docs/reference/rest.md', import.meta.url)

/** The last code block of the section, which holds the commands to type while the lab runs. */
function pasted(): string {
  const chapter = /## Try it\n([\s\S]*?)\n##/.exec(readFileSync(PAGE, 'utf8'))?.[1] ?? ''
  return [...chapter.matchAll(/```\n([\s\S]*?)```/g)].at(-1)?.[1] ?? ''
}

it('the documented curl commands run against a lab and print the expected responses', async () => {
  const lab = ring()
  await ok(lab, 'lab.start', { count: 3 })
  await settled(lab, 3)
  const { rest, port } = await restOf(lab)
  const folder = mkdtempSync(join(tmpdir(), 'curl-'))
  writeFileSync(join(folder, 'token'), `${TOKEN}\n`)
  const lines = pasted().replaceAll(':8080', `:${port}`)
  const { stdout, stderr } = await promisify(execFile)('bash', ['--norc', '-eu', '-c', lines], { cwd: folder })
  expect(stderr).toBe('')
  const output = stdout.split('\n')
  expect(output[0]).toMatch(/^\{"node":\{"id":"/)
  expect(output.slice(1, 3)).toEqual(['{"success":true}', '{"value":"QWRh","found":true}'])
  expect(output[3]).toMatch(/^\{"key":"user:1","keyHash":"q8Oke4rRi4VcaH2cosYJHucxLbU=","responsibleNode":/)
  expect(output[4]).toBe('{"success":true}')
  expect(output[5]).toMatch(/^\{"nodes":\["[0-9a-f]{40}",/)
  expect(output[6]).toBe('torus_keys 0')
  expect(output.slice(7).join('\n')).toMatch(/^id: 1\nevent: state\ndata: \{"kind":"state"/)
  expect(lab.model.live()).toHaveLength(6)
  await rest.close()
  await lab.close()
  rmSync(folder, { recursive: true, force: true })
})
