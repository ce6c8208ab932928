import { afterEach, beforeEach, expect, test } from 'vitest'
import type { LabConnection, Reply } from '../../shared/api/contract'
import { FixtureConnection } from '../test/fixture-connection'
import { picturedRing } from '../test/fixture-ring'
import { connect } from '../state/queries/session'
import { openSnapshotFile, restoreSnapshot } from './file'
import { windowStore } from '../state/window/lab'
import { initialWindow } from '../state/window/window-state'

let disconnect = (): void => undefined
let text = ''
let warning = ''
beforeEach(async () => {
  windowStore.update(() => initialWindow())
  warning = ''
  const connection = new FixtureConnection(await picturedRing(4, 8))
  const snapshot = await connection.call('snapshot.export', {})
  if (!snapshot.ok) throw new Error(snapshot.error.message)
  text = JSON.stringify(snapshot.value)
  const call = connection.call.bind(connection) as (
    command: string,
    request: unknown
  ) => Promise<Reply<'snapshot.read'>>
  // The snapshot came with a recording, but none of it was readable.
  const damaged = async (command: string, request: unknown) => {
    const answer = await call(command, request)
    if (command === 'snapshot.read' && answer.ok)
      Object.assign(answer.value, { flaws: ['line 2: block is damaged'], ...(warning === '' ? {} : { warning }) })
    return answer
  }
  disconnect = connect(Object.assign(connection, { call: damaged as LabConnection['call'] }))
})
afterEach(() => {
  disconnect()
  windowStore.update(() => initialWindow())
})

const lastToast = () => windowStore.get().toasts.at(-1)?.text

test('a snapshot with a damaged recording opens without it, with a warning', async () => {
  await openSnapshotFile(new File([text], 'a.torus.json'))
  expect(windowStore.get().snapshot).toMatchObject({ fileName: 'a.torus.json', record: null })
  expect(lastToast()).toBe('a.torus.json was opened without its recording: line 2: block is damaged')
})

test('a document whose checksum does not match opens with a warning, which Restore repeats', async () => {
  warning = 'document checksum does not match'
  await openSnapshotFile(new File([text], 'a.torus.json'))
  expect(windowStore.get().toasts.map((one) => one.text)).toContain('a.torus.json: document checksum does not match')
  expect(windowStore.get().snapshot?.isChanged).toBe(true)
  restoreSnapshot()
  expect(windowStore.get().confirmation?.text).toMatch(/The file has changed since it was written\.$/)
})

test('the Restore confirmation counts only the nodes and keys that will start, and accounts for the others', async () => {
  const file = JSON.parse(text)
  file.nodes[0].state = 'crashed'
  const [record] = file.keys
  file.keys = [record, { ...record, key: 'deleted', deleted: true }, { ...record, key: 'expired', expiresAt: 1 }]
  await openSnapshotFile(new File([JSON.stringify(file)], 'a.torus.json'))
  restoreSnapshot()
  expect(windowStore.get().confirmation?.text).toContain(
    '3 nodes with the same ids and 1 key will start from a.torus.json. Its 1 other node will stay down. Its 1 other key has expired.'
  )
})

test('a file over the size limit is refused before it is read, and the live ring stays', async () => {
  const file = Object.defineProperty(new File([text], 'large.torus.json'), 'size', { value: 500_000_000 })
  await openSnapshotFile(file)
  expect(lastToast()).toBe('large.torus.json: file is too large: 500000000 bytes (limit 268435456)')
  expect(windowStore.get()).toMatchObject({ snapshot: null, live: { loaded: true } })
})
