import { afterAll, expect, test, vi } from 'vitest'
import { InlineHost } from '../../host/inline-host'
import { createLab } from '../create-lab'
import { ok, PROTO_DIR } from './testing'

const lab = createLab({ connect: (options) => new InlineHost(options), protoDir: PROTO_DIR })
afterAll(() => lab.close())

test('an import first reports how many keys it would replace, and then what it ignored', async () => {
  await ok(lab, 'lab.start', { count: 2 })
  await ok(lab, 'key.put', { key: 'a', value: { encoding: 'utf8', data: 'old' } })
  const file = { format: 'csv', text: 'Key;Value;Note\na;new;x\nb;2;\n' } as const
  const notes = ['columns ignored: "Note"']
  expect(await ok(lab, 'key.stake', file)).toEqual({ keys: 2, replaced: 1, notes })
  expect((await ok(lab, 'key.get', { key: 'a' })).value?.data).toBe('old')
  expect((await ok(lab, 'key.import', file)).notes).toEqual(notes)
  await vi.waitFor(() => expect(lab.model.tasks.at(-1)?.state).toBe('done'))
  expect((await ok(lab, 'key.stake', file)).replaced).toBe(2)
  expect((await ok(lab, 'key.get', { key: 'a' })).value?.data).toBe('new')
})
