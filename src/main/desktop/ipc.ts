/** The main process's end of the window's connection, and the only code here that uses raw IPC. */
import {
  type IpcMainEvent,
  type IpcMainInvokeEvent,
  MessageChannelMain,
  type MessagePortMain,
  type WebContents,
  type WebFrameMain,
  ipcMain
} from 'electron'
import {
  CALL_CHANNEL,
  CHOOSE_CHANNEL,
  CONNECT_CHANNEL,
  FILE_CHANNEL,
  PART_CHANNEL,
  PORT_CHANNEL
} from '../../shared/api/channels'
import { refused } from '../../shared/api/connection'
import { dispatch } from '../api/dispatch'
import { Subscription } from '../api/subscription'
import type { LabApi } from '../api/lab-api'
import { parseFromWindow } from '../api/messages'
import { chooseFile } from './file-dialogs'
import { LongReplies } from './long-replies'
import type { OpenedFiles } from './opened-files'

/** Serves the lab to the pages for which `isOwnPage` holds, in their main frame only. */
export function serveIpc(lab: LabApi, files: OpenedFiles, isOwnPage: (url: string) => boolean): void {
  const isTrusted = (event: IpcMainEvent | IpcMainInvokeEvent) => {
    const frame = frameOf(event)
    return frame !== null && frame === event.sender.mainFrame && isOwnPage(frame.url)
  }

  /** For each window, the long replies that its current page is fetching. */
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

  ipcMain.handle(CHOOSE_CHANNEL, (event) => (isTrusted(event) ? chooseFile(event.sender) : null))

  ipcMain.on(CONNECT_CHANNEL, (event) => {
    if (!isTrusted(event)) return
    long.set(event.sender, new LongReplies())
    const { port1, port2 } = new MessageChannelMain()
    frameOf(event)?.postMessage(PORT_CHANNEL, null, [port2])
    streamToPort(port1, lab)
  })
}

/** The frame that sent a message; null if its page is gone, in which case Electron throws or returns null. */
function frameOf(event: IpcMainEvent | IpcMainInvokeEvent): WebFrameMain | null {
  try {
    return event.senderFrame
  } catch {
    return null
  }
}

/**
 * Sends the lab's updates over a port until it closes. Messages are cloned, because these ports drop transferred
 * objects.
 */
function streamToPort(port: MessagePortMain, lab: LabApi): void {
  const subscription = new Subscription(lab, { send: (message) => port.postMessage(message), isCongested: () => false })
  port.on('message', ({ data }) => {
    const message = parseFromWindow(data)
    if (message?.t === 'ack') subscription.acknowledge(message.n)
    else if (message?.t === 'resync') subscription.restart()
  })
  port.on('close', () => subscription.stop())
  port.start()
  subscription.restart()
}
