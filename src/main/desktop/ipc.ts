/** The desktop door's end in the main process, and the only place that touches raw IPC. */
import {
  type IpcMainEvent,
  type IpcMainInvokeEvent,
  MessageChannelMain,
  type MessagePortMain,
  type WebContents,
  type WebFrameMain,
  ipcMain
} from 'electron'
import { CALL_CHANNEL, CONNECT_CHANNEL, FILE_CHANNEL, PART_CHANNEL, PORT_CHANNEL } from '../../shared/api/channels'
import { refused } from '../../shared/api/connection'
import { dispatch } from '../api/dispatch'
import { Subscription } from '../api/subscription'
import type { LabApi } from '../api/lab-api'
import { parseFromWindow } from '../api/messages'
import { LongReplies } from './long-replies'
import type { OpenedFiles } from './opened-files'

/** Serves the lab to the pages for which `isOwnPage` holds, in their main frame only. */
export function serveIpc(lab: LabApi, files: OpenedFiles, isOwnPage: (url: string) => boolean): void {
  const isTrusted = (event: IpcMainEvent | IpcMainInvokeEvent) => {
    const frame = frameOf(event)
    return frame !== null && frame === event.sender.mainFrame && isOwnPage(frame.url)
  }

  /** Of each window: what its page of now has begun to fetch. */
  const long = new WeakMap<WebContents, LongReplies>()

  ipcMain.handle(CALL_CHANNEL, async (event, command: unknown, request: unknown) => {
    if (!isTrusted(event)) return refused('invalid', `sender not allowed: ${frameOf(event)?.url ?? 'none'}`)
    const reply = await dispatch(lab, command, request)
    return long.get(event.sender)?.of(command, reply) ?? reply
  })

  ipcMain.handle(PART_CHANNEL, (event, parts: unknown) =>
    isTrusted(event) ? (long.get(event.sender)?.next(parts) ?? null) : null
  )

  ipcMain.handle(FILE_CHANNEL, (event) => (isTrusted(event) ? files.next() : null))

  ipcMain.on(CONNECT_CHANNEL, (event) => {
    if (!isTrusted(event)) return
    long.set(event.sender, new LongReplies())
    const { port1, port2 } = new MessageChannelMain()
    frameOf(event)?.postMessage(PORT_CHANNEL, null, [port2])
    feedPort(port1, lab)
  })
}

/** Who sent a message; null when that page is gone: Electron throws then, or says null. */
function frameOf(event: IpcMainEvent | IpcMainInvokeEvent): WebFrameMain | null {
  try {
    return event.senderFrame
  } catch {
    return null
  }
}

/** Sends the lab's updates over a port until its other end is gone. Sent by clone: transfers are lost on these ports. */
function feedPort(port: MessagePortMain, lab: LabApi): void {
  const feed = new Subscription(lab, { send: (message) => port.postMessage(message), isCongested: () => false })
  port.on('message', ({ data }) => {
    const message = parseFromWindow(data)
    if (message?.t === 'ack') feed.acknowledge(message.n)
    else if (message?.t === 'resync') feed.restart()
  })
  port.on('close', () => feed.stop())
  port.start()
  feed.restart()
}
