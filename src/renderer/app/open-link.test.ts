import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { LabConnection, Request } from '../../shared/api/contract'
import type { LabEvent, Recorded } from '../../shared/model/events'
import type { LookupView } from '../../shared/model/types'
import { connect } from '../state/queries/session'
import { windowStore } from '../state/window/lab'
import { EMPTY_LAB } from '../state/model/lab-view'
import { linkTo, linkToMoment, linkWords, parseLink } from '../actions/links'
import { openLink } from './open-link'
import { initialWindow, type Selection, type WindowState } from '../state/window/window-state'

const lab = { startedAt: 1_766_000_000_123.4 }
const ID = '8f22'.repeat(10)
const event = { type: 'clock-changed', rate: 1, paused: false, seq: 88, atMs: 0 } as const

describe('a link', () => {
  it('is read back as it was written, in a browser and in the desktop app', () => {
    const selections: Selection[] = [
      { kind: 'node', id: ID },
      { kind: 'key', key: 'a/b #?@ ü', id: ID },
      { kind: 'event', event },
      { kind: 'lookup', lookup: { lookup: '12' } as LookupView }
    ]
    for (const place of ['http://127.0.0.1:4000', 'app://lab'])
      for (const selection of selections) {
        const target = parseLink(linkTo(selection, lab, place))
        if (selection.kind === 'node') expect(target).toEqual({ kind: 'node', id: ID })
        if (selection.kind === 'key') expect(target).toEqual({ kind: 'key', key: 'a/b #?@ ü' })
        if (selection.kind === 'lookup')
          expect(target).toEqual({ kind: 'lookup', lookup: '12', run: (1_766_000_000_123).toString(36) })
        if (selection.kind === 'event')
          expect(target).toEqual({ kind: 'event', seq: 88, run: (1_766_000_000_123).toString(36) })
      }
    expect(linkTo({ kind: 'node', id: ID }, lab, 'app://lab')).toBe(`torus-lab://node/${ID}`)
  })

  it.each(['', 'node', '#/node/', '#/node/xyz', '#/key/%', '#/event/many', '#/other/1', 'user:0013', 'torus-lab://'])(
    'is not parsed from %s',
    (text) => expect(parseLink(text)).toBeNull()
  )

  it.each(['я'.repeat(512), '😀'.repeat(256), '?'.repeat(1024), `\uFEFF${'>'.repeat(1021)}`, '/'.repeat(665)])(
    'to long key %# fits the 2,046 characters that Windows opens',
    (key) => {
      for (const place of ['http://127.0.0.1:40000', 'app://lab']) {
        const link = linkTo({ kind: 'key', key, id: ID }, lab, place)
        expect(link.length).toBeLessThanOrEqual(2046)
        expect(parseLink(link)).toEqual({ kind: 'key', key })
      }
      expect(parseLink(`torus-lab://key/${encodeURIComponent(key)}`)).toEqual({ kind: 'key', key })
    }
  )

  it.each(['#/key64/%', '#/key64/_w'])('is rejected if its base64url is malformed: %s', (text) =>
    expect(parseLink(text)).toBeNull()
  )

  it('describes its target', () => {
    expect(linkWords({ kind: 'node', id: ID })).toBe('node 8f22')
    expect(linkWords({ kind: 'lookup', lookup: '3', run: 'x' })).toBe('lookup 3')
    const moment = parseLink(linkToMoment(220_100.7, lab, 'app://lab'))
    expect(moment).toEqual({ kind: 'moment', atMs: 220_100, run: (1_766_000_000_123).toString(36) })
    expect(moment === null ? '' : linkWords(moment)).toBe('moment 03:40.1')
  })
})

describe('while a file with a recording is open, a link', () => {
  const lookup = { lookup: '7', op: 'get', key: 'k' }
  const recorded = [event, { type: 'lookup', lookup, seq: 89, atMs: 0 }] as unknown as Recorded<LabEvent>[]
  /** The file's recording has two events, and the live one has none. */
  const connection = {
    call: async (command: string, request: Request<'events.page'> & Request<'record.lookup'>) => {
      if (request.of !== 'opened-1') return { ok: true, value: { events: [], oldestSeq: 0 } }
      if (command === 'record.info') return { ok: true, value: { fromMs: 12_000 } }
      if (command === 'record.moment') return { ok: true, value: { state: EMPTY_LAB, detail: 'whole', events: [] } }
      if (command === 'record.lookup')
        return request.lookup === '7'
          ? { ok: true, value: lookup }
          : { ok: false, error: { code: 'not-found', message: '' } }
      const { beforeSeq = Infinity, limit = 500 } = request
      const events = recorded.filter(({ seq }) => seq < beforeSeq).slice(-limit)
      return { ok: true, value: { events, oldestSeq: 88 } }
    },
    subscribe: () => () => undefined
  }
  let disconnect: () => void
  beforeEach(() => {
    disconnect = connect(connection as unknown as LabConnection)
    const snapshot = { lab: { ...EMPTY_LAB, ...lab, atMs: 220_100 }, record: { of: 'opened-1', toMs: 220_100 } }
    windowStore.update(() => ({ ...initialWindow(), snapshot }) as unknown as WindowState)
  })
  afterEach(() => {
    disconnect()
    windowStore.update(() => initialWindow())
  })

  const open = async (path: string): Promise<WindowState> => {
    const target = parseLink(`torus-lab://${path}@${(1_766_000_000_123).toString(36)}`)
    if (target !== null) await openLink(target)
    return windowStore.get()
  }

  it('to an event or a lookup is resolved in that recording', async () => {
    expect((await open('event/88')).selection).toEqual({ kind: 'event', event })
    expect((await open('lookup/7')).selection).toEqual({ kind: 'lookup', lookup })
  })

  it('to a moment shows the lab as it was', async () => {
    await open('moment/20000')
    await expect.poll(() => windowStore.get().rewound?.atMs).toBe(20_000)
  })

  it.each([
    ['event/5', 'Event 5 not found: the recording covers 00:12.0 to 03:40.1'],
    ['lookup/5', 'Lookup 5 not found: the recording covers 00:12.0 to 03:40.1'],
    ['moment/11000', 'Moment 00:11.0 not found: the recording covers 00:12.0 to 03:40.1'],
    ['moment/300000', 'Moment 05:00.0 not found: the recording covers 00:12.0 to 03:40.1']
  ])('outside the recording, %s, reports the available range', async (path, words) => {
    const { selection, toasts } = await open(path)
    expect(selection).toBeNull()
    expect(toasts.at(-1)?.text).toBe(words)
  })

  it('reports that a file without a recording shows only one moment', async () => {
    windowStore.update((state) => ({ ...state, snapshot: state.snapshot && { ...state.snapshot, record: null } }))
    expect((await open('event/5')).toasts.at(-1)?.text).toBe('Event 5 not found: the file shows only 03:40.1')
  })
})
