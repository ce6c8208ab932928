/** What gRPC clients read while a lab reopens its data folder. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ChordError } from '../../chord/errors'
import { InlineHost } from '../../host/inline-host'
import { DataFolder } from '../../host/data/data-folder'
import type { HostOptions } from '../../host/protocol/connection'
import { RingClient } from '../../rpc/client/client'
import { createLab } from '../create-lab'
import type { Lab } from '../lab'
import { ok, PROTO_DIR } from './testing'

const KEYS = Array.from({ length: 40 }, (_, i) => `key-${i}`)

/** The distinct answers of a node to gets of `keys`: values, `not found`, or errors. */
async function answersOf(address: string, keys = KEYS): Promise<string[]> {
  const client = new RingClient(address)
  const answers = keys.map((key) =>
    client.get(key).then(
      ({ found, value }) => (found ? Buffer.from(value).toString() : 'not found'),
      (cause: unknown) => `${ChordError.from(cause).code}: ${ChordError.from(cause).message.replace(key, 'KEY')}`
    )
  )
  return [...new Set(await Promise.all(answers).finally(() => client.close()))].sort()
}

test.each([1, 2])('on %i threads, a key that has not returned yet is unavailable at every node', async (threads) => {
  const dataDir = mkdtempSync(join(tmpdir(), 'torus-lab-reopening-'))
  const labs: Lab[] = []
  const newLab = (): Lab => {
    const connect = (options: HostOptions) => new InlineHost(options)
    labs.push(createLab({ connect, protoDir: PROTO_DIR, dataDir, replicas: 1, threads }))
    return labs.at(-1) as Lab
  }
  const lastMayJoin = Promise.withResolvers<void>()
  onTestFinished(async () => {
    lastMayJoin.resolve()
    vi.restoreAllMocks()
    for (const lab of labs) await lab.close()
    rmSync(dataDir, { recursive: true, force: true })
  })
  const before = newLab()
  const ids = ['0', '4', '8', 'c'].map((digit) => digit.repeat(40))
  await ok(before, 'lab.start', { count: 4, ids, sampleKeys: 0 })
  for (const key of KEYS) await ok(before, 'key.put', { key, value: { encoding: 'utf8', data: 'saved' } })
  await before.close()

  // A node is noted in the manifest just before it joins.
  const noted = new Set<string>()
  const { note } = DataFolder.prototype
  vi.spyOn(DataFolder.prototype, 'note').mockImplementation(async function (this: DataFolder, node) {
    if (noted.add(node.id).size === 4 && [...noted].at(-1) === node.id) await lastMayJoin.promise
    return note.call(this, node)
  })
  const lab = newLab()
  const reopening = ok(lab, 'lab.reopen', {})
  const running = () => [...lab.model.nodes.values()].filter(({ state }) => state === 'running')
  await expect.poll(running).toHaveLength(3)
  for (const { address } of running())
    expect(await answersOf(address)).toEqual([
      'saved',
      'unavailable: cannot tell whether "KEY" exists: the lab is still opening its data folder'
    ])

  lastMayJoin.resolve()
  await reopening
  expect(running()).toHaveLength(4)
  for (const { address } of running()) {
    expect(await answersOf(address)).toEqual(['saved'])
    expect(await answersOf(address, ['never written'])).toEqual(['not found'])
  }
})
