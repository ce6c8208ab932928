/** The failure detector on replies, silence and refusals: docs/internals/protocol.md §2, evidence of death. */
import { expect, test } from 'vitest'
import { MemoryRing } from './test/memory-ring'
import { SimClock } from '../sim/clock'
import { idSpace } from '../../shared/ring/ids'
import type { NodeRef } from '../../shared/model/types'
import { ChordError } from './errors'
import type { Evidence } from './failure-evidence'
import { Peers, type PeersDeps } from './peers'
import type { Transport } from './ports'
import { Ring } from './ring/ring'

const SELF = { id: '10', address: 'self' }
const PEER = { id: '20', address: 'there' }

/** How an address behaves: it replies, refuses, or stays silent. */
type Fate = 'alive' | 'refused' | 'silent'

interface Setting {
  peers: Peers
  clock: SimClock
  verdicts: Evidence[]
  calls: string[]
  /** The peer's eventual reply, or null if it was found dead. */
  query: () => Promise<unknown>
}

function peersOf(fates: Record<string, Fate[]>, onCall?: PeersDeps['onCall']): Setting {
  const calls: string[] = []
  // The last behaviour repeats.
  const next = (address: string): Fate => {
    const left = fates[address] ?? ['refused']
    return left.length > 1 ? (left.shift() as Fate) : (left[0] as Fate)
  }
  const transport: Transport = {
    call: (to, method) => {
      calls.push(`${method} ${to.address}`)
      const fate = next(to.address)
      if (fate === 'alive') return Promise.resolve({} as never)
      return Promise.reject(new ChordError(fate === 'silent' ? 'timeout' : 'unavailable', fate))
    },
    probe: (to) => Promise.resolve(next(to.address)),
    onLinkLost: () => undefined,
    onLateAnswer: () => undefined,
    isLinked: () => false,
    close: () => Promise.resolve()
  }
  const verdicts: Evidence[] = []
  const clock = new SimClock()
  const peers = new Peers({ self: SELF, transport, clock, emit: () => undefined, onCall, timeoutMs: 500 })
  peers.onDown((_, evidence) => verdicts.push(evidence))
  peers.learn(PEER)
  const query = async (): Promise<unknown> => {
    const answer = peers.callUntilDead(PEER.id, 'neighbours', {})
    await clock.run(2000)
    return answer
  }
  return { peers, clock, verdicts, calls, query }
}

test('a peer that was just found silent is called when it reenters the list', async () => {
  const fates: Record<string, Fate[]> = { there: ['silent'] }
  const { peers, clock, verdicts, query } = peersOf(fates)
  peers.check(PEER.id)
  await clock.run(2000, () => verdicts.length > 0)
  fates['there'] = ['alive']
  new Ring({ self: SELF, life: 'a1', space: idSpace(8), successors: 1 }, peers, clock, () => {}).place(PEER, [PEER])
  expect(await query()).not.toBeNull()
})

test('a refused connection proves death, silence does not', async () => {
  const gone = peersOf({ there: ['refused'] })
  expect(await gone.query()).toBeNull()
  expect([gone.verdicts, gone.peers.hasSilent]).toEqual([['refused'], false])
  const silent = peersOf({ there: ['silent'] })
  expect(await silent.query()).toBeNull()
  expect([silent.verdicts, silent.peers.hasSilent, silent.peers.silent]).toEqual([['timeout'], true, ['20']])
  // The link broke, and connection attempts time out.
  const cut = peersOf({ there: ['refused', 'silent'] })
  expect(await cut.query()).toBeNull()
  expect(cut.verdicts).toEqual(['timeout'])
})

test('a peer that was slow once is pinged, and called again when it replies', async () => {
  const { verdicts, calls, query } = peersOf({ there: ['silent', 'alive'] })
  expect(await query()).toEqual({})
  expect([verdicts, calls]).toEqual([[], ['neighbours there', 'ping there', 'neighbours there']])
})

test.each<[string, Fate]>([
  ['pings', 'silent'],
  ['attempts to connect', 'refused']
])('a peer that answers after nine lost %s is not declared dead', async (_what, first) => {
  const lost = Array.from({ length: 9 }, (): Fate => 'silent')
  const { verdicts, query } = peersOf({ there: [first, ...lost, 'alive'] })
  expect([await query(), verdicts]).toEqual([{}, []])
})

test('replies that suddenly exceed the timeout are waited for, and no peer is found dead', async () => {
  const clock = new SimClock()
  const late: ((peer: NodeRef, tookMs: number) => void)[] = []
  let takesMs = 1
  const transport: Transport = {
    call: (to, method, _request, timeoutMs) =>
      new Promise((resolve, reject) => {
        const tookMs = takesMs
        clock.deadline(tookMs, () =>
          tookMs < timeoutMs ? resolve({} as never) : late.forEach((listener) => listener(to, tookMs))
        )
        clock.deadline(timeoutMs, () => reject(new ChordError('timeout', `${method} ${to.address}`)))
      }),
    probe: () => Promise.resolve('alive'),
    onLinkLost: () => undefined,
    onLateAnswer: (listener) => late.push(listener),
    isLinked: () => false,
    close: () => Promise.resolve()
  }
  const verdicts: Evidence[] = []
  const peers = new Peers({ self: SELF, transport, clock, emit: () => undefined, timeoutMs: 300 })
  peers.onDown((_, evidence) => verdicts.push(evidence))
  peers.learn(PEER)
  const query = async (): Promise<unknown> => {
    const answer = peers.callUntilDead(PEER.id, 'neighbours', {})
    await clock.run(5000)
    return answer
  }
  for (let i = 0; i < 20; i++) await query()
  expect(peers.timeoutMs).toBe(300)
  takesMs = 400
  expect([await query(), verdicts]).toEqual([{}, []])
  expect(peers.timeoutMs).toBeGreaterThan(400)
})

test('a peer that is heard from is alive, whatever the earlier verdict', async () => {
  const { peers, query } = peersOf({ there: ['silent'] })
  await query()
  expect([peers.isDown('20'), peers.evidenceOf('20')]).toEqual([true, 'timeout'])
  peers.markAlive(PEER)
  expect([peers.isDown('20'), peers.evidenceOf('20'), peers.hasSilent]).toEqual([false, null, false])
})

test('a new incarnation of a peer is reported once', () => {
  const { peers } = peersOf({})
  const ended: string[] = []
  peers.onRestart((id) => ended.push(id))
  for (const life of ['a', 'a', 'b']) peers.onIncarnation('20', life)
  expect([ended, peers.incarnationOf('20')]).toEqual([['20'], { id: '20', life: 'b' }])
})

test('a peer is dead only if its alternate address fails too', async () => {
  const { peers, verdicts, query } = peersOf({ there: ['refused'], elsewhere: ['alive', 'refused'] })
  peers.learn({ id: '20', address: 'elsewhere' })
  expect(await query()).toEqual({})
  expect([verdicts, peers.ref('20').address]).toEqual([[], 'elsewhere'])
  expect(await query()).toBeNull()
  expect(verdicts).toEqual(['refused'])
})

test('a ring whose links suddenly slow down finds no node dead', async () => {
  const ring = new MemoryRing()
  await ring.start(8)
  await ring.clock.run(3000)
  // The round trip exceeds the RPC timeout.
  ring.network.latencyMs = 400
  await ring.clock.run(20_000)
  expect(ring.events.filter(({ type }) => type === 'peer-dead')).toEqual([])
})

test('reports each call when it ends, successful or not', async () => {
  const events: object[] = []
  const { peers } = peersOf({ there: ['alive', 'refused'] }, (event) => events.push(event))
  await peers.call(PEER.id, 'ping', {})
  await expect(peers.call(PEER.id, 'nudge', {})).rejects.toThrow('refused')
  const common = { type: 'rpc', from: SELF.id, to: PEER.id, startedMs: 0, tookMs: 0, parent: 0, kind: 'other' }
  expect(events).toEqual([
    { ...common, method: 'ping', ok: true, rpc: 1, trace: 1 },
    { ...common, method: 'nudge', ok: false, error: 'unavailable', rpc: 2, trace: 2 }
  ])
})
