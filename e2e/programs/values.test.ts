/** Values that clients write to a ring of students' programs. */
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { ok, refusal } from '../../src/main/lab/test/testing'
import { programLab } from '../../src/main/programs/program-lab'
import { ROOT } from './testing'

const base64 = (bytes: Buffer) => ({ encoding: 'base64', data: bytes.toString('base64') }) as const

test('text is stored even if it arrives as base64, as from the command line and REST; other bytes are refused', async () => {
  const lab = programLab({ command: 'node recursive.mjs', folder: join(ROOT, 'e2e/programs/reference') })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 1 })
  await ok(lab, 'key.put', { key: 'k', value: base64(Buffer.from('grüße')) })
  expect((await ok(lab, 'key.get', { key: 'k' })).value).toMatchObject({ encoding: 'utf8', data: 'grüße' })
  const { message } = await refusal(lab, 'key.put', { key: 'k', value: base64(Buffer.from([0xff])) })
  expect(message).toContain('not UTF-8 text')
})
