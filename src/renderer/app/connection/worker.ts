/** The connection to a lab that runs in a Web Worker of this page. */
import { createConnection, refused, type SocketToWindow } from '../../../shared/api/connection'
import type { LabConnection, Reply } from '../../../shared/api/contract'
import type { FromWorker, ToWorker } from '../../../shared/api/worker-messages'

const SETTINGS_KEY = 'torus-lab.settings'

interface WorkerOptions {
  script: Blob
  startsRing: boolean
  onUnsaved(isUnsaved: boolean): void
}

/** Starts the worker and connects to its lab. */
export function workerConnection({ script, startsRing, onUnsaved }: WorkerOptions): LabConnection {
  return createConnection((events) => {
    const worker = new Worker(URL.createObjectURL(script), { name: 'lab' })
    const send = (message: ToWorker): void => worker.postMessage(message)
    const pending = new Map<number, (reply: Reply) => void>()
    let lastCall = 0
    let hasAnswered = false
    let failure: string | null = null

    const onFrame = (frame: SocketToWindow): void => {
      if (!hasAnswered) events.status({ state: 'open' })
      hasAnswered = true
      if (frame.t === 'update') return events.arrived(frame)
      pending.get(frame.id)?.(frame.reply)
      pending.delete(frame.id)
    }
    worker.addEventListener('message', ({ data }: MessageEvent<FromWorker>) => {
      if (data.t === 'frame') onFrame(JSON.parse(data.parts.join('')) as SocketToWindow)
      else if (data.t === 'settings') saveSettings(data.text)
      else onUnsaved(data.isUnsaved)
    })
    worker.addEventListener('error', ({ message }) => {
      // A worker survives an uncaught error, which the browser logs. Only one that never started is lost.
      if (hasAnswered) return
      worker.terminate()
      failure = `the lab did not start in this browser: ${message || 'its worker was blocked'}`
      for (const resolve of pending.values()) resolve(refused('unavailable', failure))
      events.status({ state: 'closed', reason: failure, final: true })
    })
    send({ t: 'start', script, settings: savedSettings(), startsRing })

    return {
      kind: 'browser',
      send,
      async call(command, request) {
        if (failure !== null) return refused('unavailable', failure)
        const id = ++lastCall
        send({ t: 'call', id, command, request })
        return new Promise((resolve) => pending.set(id, resolve))
      }
    }
  })
}

function savedSettings(): string | null | undefined {
  try {
    return localStorage.getItem(SETTINGS_KEY)
  } catch {
    return undefined
  }
}

/** Full or forbidden storage is ignored: the settings then last as long as the page. */
function saveSettings(text: string): void {
  try {
    localStorage.setItem(SETTINGS_KEY, text)
  } catch {
    return
  }
}
