/** The preload script. It exposes one object to the sandboxed page, `window.torusLab`. */
import { contextBridge, ipcRenderer } from 'electron'
import type { OpenedFile, OpenedLink, Reply } from '../shared/api/contract'
import {
  CALL_CHANNEL,
  CHOOSE_CHANNEL,
  CONNECT_CHANNEL,
  FILE_CHANNEL,
  PART_CHANNEL,
  PORT_CHANNEL
} from '../shared/api/channels'
import { type NumberedUpdate, createConnection, refused } from '../shared/api/connection'
import { type LongReply, wholeReply } from '../shared/api/long-reply'
import { messageOf } from '../shared/util/errors'
import { type PageGlobals, keepPage } from './keep-page'

const connection = createConnection((events) => {
  let port: MessagePort | null = null
  ipcRenderer.on(PORT_CHANNEL, (event) => {
    port = event.ports[0] ?? null
    if (port === null) return
    port.addEventListener('message', ({ data }) => events.arrived(data as NumberedUpdate))
    port.addEventListener('close', () => events.status({ state: 'closed', reason: 'the lab has stopped', final: true }))
    port.start()
    events.status({ state: 'open' })
  })
  ipcRenderer.send(CONNECT_CHANNEL)
  return {
    kind: 'electron',
    call: (command, request) =>
      ipcRenderer
        .invoke(CALL_CHANNEL, command, request)
        .then((reply: Reply | LongReply) => wholeReply(reply, (parts) => ipcRenderer.invoke(PART_CHANNEL, parts)))
        .catch((cause: unknown) => refused('unavailable', `the lab did not answer ${command}: ${messageOf(cause)}`)),
    send: (message) => port?.postMessage(message)
  }
})

/** Fetches opened files and links one at a time. Null means that a newer page has taken over. */
async function passOpened(listener: (opened: OpenedFile | OpenedLink) => void): Promise<void> {
  for (;;) {
    const opened = (await ipcRenderer.invoke(FILE_CHANNEL)) as OpenedFile | OpenedLink | null
    if (opened === null) return
    listener(opened)
  }
}

keepPage(globalThis as unknown as PageGlobals)

contextBridge.exposeInMainWorld('torusLab', {
  ...connection,
  onFile: (listener: (opened: OpenedFile | OpenedLink) => void) => void passOpened(listener),
  chooseFile: () => ipcRenderer.invoke(CHOOSE_CHANNEL)
})
