/** Peers that have unary methods but no links, and the subset of our messages that they implement. */
import { loadSync } from '@grpc/proto-loader'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterEach, expect, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import type { Arc } from '../../chord/arcs'
import type { Neighbours, StoredRecord } from '../../chord/messages'
import { SystemClock } from '../../host/time/system-clock'
import { LinkTransport } from './link-transport'
import { type CustomHandlers, CustomServer } from '../../interop/conformance/custom-server'
import { recordWith } from '../../chord/test/testing'
import { GRPC_NETWORK } from './grpc-network'
import { CustomPeers } from './custom-peers'
import { Credentials } from '../security/credentials'

const PROTO_DIR = join(import.meta.dirname, '../../../../proto')
const [OURS, THEIRS, OWNER] = ['1f'.repeat(20), '2e'.repeat(20), '3d'.repeat(20)]
const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

/** The state that a custom node reports. */
interface Place extends Pick<Neighbours, 'life'> {
  servedFrom: string | null
  /** The keys that were sent to it. */
  keys: string[]
}

const serving = (servedFrom: string | null): Place => ({ servedFrom, life: 'a1', keys: [] })

/** A node with only these methods that claims to be `id`. It accepts ranges as own-node.proto specifies. */
async function customNode(id: string, methods: (keyof CustomHandlers)[], place = serving(id)): Promise<NodeRef> {
  const at = (): NodeRef => ({ id, address: server.address })
  const answers: CustomHandlers = {
    ping: () => ({ node: at(), life: place.life }),
    neighbours: () => {
      return { node: at(), predecessor: at(), successors: [at()], ...place, copies: 0, replicasChanges: 0, serial: 0 }
    },
    lookup: (request) => {
      expect(request).toEqual({ id: OWNER })
      return { owner: { id: OWNER, address: '127.0.0.1:9' }, path: [] }
    },
    bringHome: ({ range, records }) => {
      place.keys.push(...records.map(({ key }) => key))
      if (range?.whole === true && range.end === (place.servedFrom ?? id)) place.servedFrom = range.start
      return { refused: [] }
    }
  }
  const server = await CustomServer.start(Object.fromEntries(methods.map((name) => [name, answers[name]])))
  cleanups.push(() => server.close())
  return at()
}

function transport(): LinkTransport & { customPeers: CustomPeers } {
  const links = new LinkTransport({
    self: { id: OURS, address: '127.0.0.1:1' },
    space: SPACE_160,
    clock: new SystemClock(),
    network: GRPC_NETWORK
  })
  cleanups.push(() => links.close())
  const customPeers = new CustomPeers(SPACE_160, Credentials.none, links.self)
  links.others.add(customPeers)
  return Object.assign(links, { customPeers })
}

test('a peer without links gets unary calls, and the methods that it lacks are emulated', async () => {
  const peer = await customNode(THEIRS, ['ping', 'neighbours', 'lookup'])
  const links = transport()
  let changes = 0
  links.customPeers.onChange(() => changes++)
  // Concurrent calls share one detection.
  const both = [links.call(peer, 'ping', {}, 5000), links.call(peer, 'neighbours', {}, 5000)] as const
  expect(await both[0]).toEqual({ node: peer, life: 'a1' })
  expect(await both[1]).toMatchObject({ node: peer, servedFrom: THEIRS })
  expect(links.customPeers.knows(peer.address)).toBe(true)
  expect(await links.call(peer, 'nudge', {}, 5000)).toEqual({})
  expect(await links.call(peer, 'fingers', {}, 5000)).toEqual({ nodes: [] })
  const resolve = { id: OWNER, hopsLeft: 3 }
  expect(await links.call(peer, 'resolve', resolve, 5000)).toEqual({ owner: { id: OWNER, address: '127.0.0.1:9' } })
  // It holds its range alone.
  const { views } = await links.call(peer, 'viewsOf', { start: OURS, end: THEIRS }, 5000)
  expect(views).toMatchObject([{ start: THEIRS, end: THEIRS, epoch: 0, members: [{ ...peer, life: 'a1' }] }])
  // A method that cannot be emulated is refused, which implies neither a dead peer nor an invalid request.
  const route = links.call(peer, 'route', { id: OWNER, avoid: [], near: true }, 5000)
  await expect(route).rejects.toMatchObject({
    code: 'refused',
    message: expect.stringMatching(/^method unknown to .*: route/)
  })
  expect(links.customPeers.all()).toEqual([peer])
  expect(changes).toBe(1)
})

test('orphans that a peer without links does not serve stay here', async () => {
  const peer = await customNode(THEIRS, ['ping', 'neighbours', 'bringHome'], serving(OURS))
  const version = { wallMs: 1, counter: 0, writer: OURS }
  const records = [OURS, THEIRS, OWNER].map((keyId): StoredRecord => {
    return recordWith({ keyId, key: keyId, version })
  })
  const request = { from: { id: OURS, life: 'b2' }, records, range: null }
  expect(await transport().call(peer, 'bringHome', request, 5000)).toEqual({ refused: [0, 2] })
})

/** Sends one record of an arc, with the arc's end as its key. */
async function push(links: LinkTransport, peer: NodeRef, arc: Arc): Promise<void> {
  const records = [recordWith({ keyId: arc.end, key: arc.end, version: { wallMs: 1, counter: 0, writer: OURS } })]
  await links.call(peer, 'push', { from: { id: OURS, life: 'c3' }, ...arc, records, replaced: [] }, 5000)
}

const NEAR = { start: THEIRS, end: OWNER }

test('records sent to a peer without links do not count for its next incarnation', async () => {
  const place = serving(null)
  const peer = await customNode(OWNER, ['ping', 'neighbours', 'bringHome'], place)
  const links = transport()
  const tree = () => links.call(peer, 'branches', { ...NEAR, prefixes: [{ prefix: '' }] }, 5000)
  const empty = await tree()
  await push(links, peer, NEAR)
  expect(await tree()).not.toEqual(empty)
  place.life = 'b2'
  await links.call(peer, 'ping', {}, 5000)
  expect(await tree()).toEqual(empty)
})

test('a range is sent back to a peer without links only after it has dropped its old records', async () => {
  const place = serving(THEIRS)
  const peer = await customNode(OWNER, ['ping', 'neighbours', 'bringHome'], place)
  const links = transport()
  await links.call(peer, 'ping', {}, 5000)
  const { bringHome } = links.customPeers.around({ bringHome: () => ({ refused: [] }) } as never)
  await bringHome({ from: { id: OWNER, life: 'a1' }, records: [], range: { ...NEAR, whole: true } }, 5000)
  // The answer is slower than what follows it.
  const received = sleep(200).then(() => Object.assign(place, serving(null)))
  await links.call(peer, 'branches', { ...NEAR, prefixes: [{ prefix: '' }] }, 5000)
  await push(links, peer, NEAR)
  await received
  expect(place.keys).toEqual([OWNER])
})

test('a hand-off to a peer without links clears its cache, because it may pass the records on', async () => {
  const peer = await customNode(OWNER, ['ping', 'neighbours', 'bringHome'], serving(null))
  const links = transport()
  const tree = () => links.call(peer, 'branches', { ...NEAR, prefixes: [{ prefix: '' }] }, 5000)
  const empty = await tree()
  await push(links, peer, NEAR)
  const range = { ...NEAR, whole: true }
  await links.call(peer, 'bringHome', { from: { id: OURS, life: 'c3' }, records: [], range }, 5000)
  expect(await tree()).toEqual(empty)
})

test('another id at the address of a peer without links means that the peer is gone', async () => {
  const peer = await customNode(THEIRS, ['ping', 'neighbours'])
  const links = transport()
  const meant = { id: OWNER, address: peer.address }
  await expect(links.call(meant, 'neighbours', {}, 5000)).rejects.toMatchObject({ code: 'off-ring' })
  expect(links.customPeers.all()).toEqual([])
  await links.call(peer, 'ping', {}, 5000)
  await expect(links.call(meant, 'ping', {}, 5000)).rejects.toMatchObject({ code: 'off-ring' })
})

test('a server with neither links nor our services is not a peer', async () => {
  const peer = await customNode(THEIRS, [])
  const links = transport()
  const refused = links.call(peer, 'ping', {}, 5000)
  await expect(refused).rejects.toMatchObject({
    code: 'refused',
    message: expect.stringContaining('does not implement')
  })
  expect(links.customPeers.knows(peer.address)).toBe(false)
})

interface Field {
  name: string
  number: number
  label: string
  type: string
  typeName: string
}
interface Described {
  type: { name: string; field?: Field[]; value?: { name: string; number: number }[]; method?: object[] }
}

test('own-node.proto is an exact subset of ring.proto and storage.proto', () => {
  const read = (...files: string[]): Record<string, Described> =>
    loadSync(files, { includeDirs: [PROTO_DIR] }) as unknown as Record<string, Described>
  const [part, whole] = [read('own-node.proto'), read('ring.proto', 'storage.proto')]
  let fields = 0
  for (const [name, described] of Object.entries(part)) {
    const same = whole[name]
    expect(same, name).toBeDefined()
    if (name === 'toruslab.Ring' || name === 'toruslab.Storage') {
      for (const [method, definition] of Object.entries(described as unknown as Record<string, { path: string }>)) {
        const ours = (same as unknown as Record<string, object>)[method]
        const { path, requestStream, responseStream } = definition as never
        expect(ours, `${name}.${method}`).toMatchObject({ path, requestStream, responseStream })
      }
      continue
    }
    for (const { name: field, number, label, type, typeName } of described.type.field ?? []) {
      fields++
      const theirs = same?.type.field?.find((one) => one.number === number)
      expect(theirs, `${name}.${field}`).toMatchObject({ name: field, number, label, type })
      expect(theirs?.typeName.split('.').pop(), `${name}.${field}`).toBe(typeName.split('.').pop())
    }
    for (const value of described.type.value ?? [])
      expect(same?.type.value, name).toContainEqual(expect.objectContaining(value))
  }
  expect(fields).toBeGreaterThan(50)
})
