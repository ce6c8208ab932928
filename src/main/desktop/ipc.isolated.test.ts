import { expect, test, vi } from 'vitest'
import { CALL_CHANNEL, CHOOSE_CHANNEL, CONNECT_CHANNEL, FILE_CHANNEL, PART_CHANNEL } from '../../shared/api/channels'
import type { Reply } from '../../shared/api/contract'
import { LongText } from '../../shared/formats/json-parts'
import { type LongReply, wholeReply } from '../../shared/api/long-reply'
import { FakeLab } from '../api/test/fake-lab'

type Handler = (event: unknown, ...args: unknown[]) => unknown

const wire = vi.hoisted(() => ({ handlers: new Map<string, Handler>(), isOwn: false }))

vi.mock('electron', () => ({
  ipcMain: {
    handle: (channel: string, handler: Handler) => wire.handlers.set(channel, handler),
    on: (channel: string, handler: Handler) => wire.handlers.set(channel, handler)
  },
  MessageChannelMain: class {
    port1 = { on: () => {}, start: () => {}, postMessage: () => {} }
    constructor() {
      if (!wire.isOwn) throw new Error('a port was made for an untrusted sender')
    }
  }
}))

const { serveIpc } = await import('./ipc')
const { OpenedFiles } = await import('./opened-files')

const frame = (url: string) => ({ url, postMessage: () => {} })
const own = frame('app://lab/')
const UNTRUSTED = {
  'another page': { senderFrame: frame('https://example.com/'), sender: {} },
  'a frame inside our page': { senderFrame: frame('app://lab/'), sender: { mainFrame: own } },
  'a frame that is gone': { senderFrame: null, sender: { mainFrame: own } }
}
// A page of another origin is untrusted even in the main frame.
Object.assign(UNTRUSTED['another page'].sender, { mainFrame: UNTRUSTED['another page'].senderFrame })

for (const [who, event] of Object.entries(UNTRUSTED))
  test(`${who} gets no answer, no updates and no files`, async () => {
    const lab = new FakeLab()
    serveIpc(lab, new OpenedFiles(), (url) => url.startsWith('app://lab/'))
    const call = (channel: string, ...args: unknown[]) => wire.handlers.get(channel)?.(event, ...args)
    expect(await call(CALL_CHANNEL, 'lab.state', {})).toMatchObject({
      ok: false,
      error: { message: expect.stringMatching(/^sender not allowed: /) }
    })
    expect(await call(FILE_CHANNEL)).toBeNull()
    expect(await call(CHOOSE_CHANNEL)).toBeNull()
    expect(await call(PART_CHANNEL, 1)).toBeNull()
    expect(() => call(CONNECT_CHANNEL)).not.toThrow()
  })

test('a document is sent in parts and reassembled; the parts for a page that is gone are dropped', async () => {
  const text = '"😀\n"'.repeat(500_000)
  const lab = new FakeLab()
  lab.handle = async () => ({ ok: true, value: { text: new LongText([text, 'end']) } }) as never
  serveIpc(lab, new OpenedFiles(), () => true)
  wire.isOwn = true
  const event = { senderFrame: own, sender: { mainFrame: own } }
  const call = (channel: string, ...args: unknown[]) => wire.handlers.get(channel)?.(event, ...args)
  call(CONNECT_CHANNEL)
  const request = () => call(CALL_CHANNEL, 'record.export', { format: 'csv' }) as Promise<Reply | LongReply>
  const parts: (string | null)[] = []
  const next = async (number: number): Promise<string | null> => {
    parts.push((await call(PART_CHANNEL, number)) as string | null)
    return parts.at(-1) ?? null
  }
  expect(await wholeReply(await request(), next)).toEqual({ ok: true, value: { text: `${text}end` } })
  expect(parts.length).toBeGreaterThan(3)
  const { parts: begun } = (await request()) as LongReply
  expect(await next(begun)).not.toBeNull()
  call(CONNECT_CHANNEL)
  expect(await next(begun)).toBeNull()
})
