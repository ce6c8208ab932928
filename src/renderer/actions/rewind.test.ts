import { expect, test, vi } from 'vitest'
import type { LabConnection, Responses } from '../../shared/api/contract'
import type { LabState, NodeView } from '../../shared/model/types'
import type { LabEvent, Recorded } from '../../shared/model/events'
import { keepBookmarks, MAX_BOOKMARKS, readBookmarks } from '../state/window/bookmarks'
import { presentMs, windowStore } from '../state/window/lab'
import { EMPTY_LAB } from '../state/model/lab-view'
import { momentView } from '../state/model/moment-view'
import type { WindowState } from '../state/window/window-state'

const event = (seq: number, atMs: number): Recorded<LabEvent> => ({
  type: 'user',
  action: 'key.put',
  text: `act ${seq}`,
  nodes: [],
  seq,
  atMs
})

test('the view of a moment has its state, and the events and rates up to it', () => {
  const node = (id: string): NodeView => ({ id, state: 'running' }) as NodeView
  const { nodes: _, ...rest } = EMPTY_LAB
  const state = { ...rest, seq: 7, atMs: 1000, nodes: [node('b'), node('a')] } as LabState
  const moment: Responses['record.moment'] = { state, detail: 'whole', events: [event(6, 900), event(7, 1000)] }
  const live = { ...EMPTY_LAB, rates: [0, 500, 1000, 1250].map((atMs) => ({ atMs, rpcs: atMs })) }
  const view = momentView(moment, live, 5)
  expect(view).toMatchObject({ loaded: true, seq: 7, atMs: 1000, receivedAtMs: 5 })
  expect(view.nodes.map(({ id }) => id)).toEqual(['a', 'b'])
  expect(view.byId.get('b')).toBe(view.nodes[1])
  expect(view.events.map(({ seq }) => seq)).toEqual([6, 7])
  expect(view.rates.map(({ atMs }) => atMs)).toEqual([0, 500, 1000])
})

test('a moment that arrives after the return to the present is not shown', async () => {
  const replies: ((reply: unknown) => void)[] = []
  const connection = {
    call: () => new Promise((resolve) => replies.push(resolve)),
    subscribe: () => () => undefined
  }
  // Tests in other files may have left a confirmation or a snapshot open.
  vi.resetModules()
  const [{ connect }, { windowStore: store }, { goTo, returnToPresent }] = await Promise.all([
    import('../state/queries/session'),
    import('../state/window/lab'),
    import('./rewind')
  ])
  const disconnect = connect(connection as unknown as LabConnection)
  store.update((before) => ({ ...before, live: { ...EMPTY_LAB, loaded: true, atMs: 5000 } }))
  goTo(1000)
  returnToPresent()
  const { nodes: _, ...rest } = EMPTY_LAB
  replies[0]?.({ ok: true, value: { state: { ...rest, atMs: 1000, nodes: [] }, detail: 'whole', events: [] } })
  await new Promise((resolve) => setTimeout(resolve))
  expect(replies).toHaveLength(1)
  expect(store.get().rewound).toBeNull()
  disconnect()
})

test('bookmarks are saved only for their run, and invalid data reads as none', () => {
  const saved = new Map<string, string>()
  const storage = {
    getItem: (name: string) => saved.get(name) ?? null,
    setItem: (name: string, text: string) => saved.set(name, text)
  }
  Object.defineProperty(globalThis, 'localStorage', { value: storage, configurable: true })
  const bookmarks = Array.from({ length: MAX_BOOKMARKS + 5 }, (_, i) => ({ atMs: i, name: `mark ${i}` }))
  keepBookmarks(77, bookmarks)
  expect(readBookmarks(77)).toEqual(bookmarks.slice(5))
  expect(readBookmarks(78)).toEqual([])
  for (const text of ['{', '[]', '{"run":77,"bookmarks":[{"atMs":-1,"name":"x"},{"atMs":1}, null]}']) {
    saved.set('torus-lab.bookmarks', text)
    expect(readBookmarks(77)).toEqual([])
  }
})

test('a file written after its last batch ends where its recording ends', () => {
  const record = { of: 'opened-1', toMs: 990 }
  const lab = { ...EMPTY_LAB, loaded: true, atMs: 1000 }
  const state = { ...windowStore.get(), rewound: null, snapshot: { lab, record } } as unknown as WindowState
  expect(presentMs(state)).toBe(990)
  expect(presentMs({ ...state, snapshot: { lab, record: null } } as unknown as WindowState)).toBe(1000)
})
