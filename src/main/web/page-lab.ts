/** The lab of the web page: on the in-memory network, serving the one window that started it. */
import type { CallFrame, SocketFromWindow } from '../../shared/api/connection'
import type { FromWorker, StartMessage } from '../../shared/api/worker-messages'
import { jsonParts } from '../../shared/formats/json-parts'
import { MAX_FORK_TOOK_MS, MAX_TAB_NODES } from '../../shared/limits'
import { dispatch } from '../api/dispatch'
import { Subscription } from '../api/subscription'
import { threadedReader } from '../lab/import/reader'
import type { Lab } from '../lab/lab'
import { memoryLab } from '../lab/memory-lab'
import { paced } from '../util/pace'
import { browserSettings } from './browser-settings'

export class PageLab {
  readonly #post: (message: FromWorker) => void
  readonly #lab: Lab
  readonly #subscription: Subscription
  #isUnsaved = false

  constructor({ script, settings, startsRing }: StartMessage, post: (message: FromWorker) => void) {
    this.#post = post
    const entry = URL.createObjectURL(script)
    const settingsFile = browserSettings(settings, (text) => post({ t: 'settings', text }))
    this.#lab = memoryLab({
      settingsFile,
      reader: threadedReader(entry),
      forker: threadedReader(entry, { mostMs: MAX_FORK_TOOK_MS }),
      maxNodes: MAX_TAB_NODES
    })
    this.#subscription = new Subscription(this.#lab, {
      send: (update) => post({ t: 'frame', parts: [JSON.stringify(update)] }),
      isCongested: () => false
    })
    const { nodes: count, sampleKeys } = settingsFile.view().kept
    // The first ring is not the user's work.
    if (startsRing && count > 0)
      void dispatch(this.#lab, 'lab.start', { count, sampleKeys }).then(() => this.#watchUser())
    else this.#watchUser()
  }

  receive(frame: SocketFromWindow): void {
    if (frame.t === 'ack') this.#subscription.acknowledge(frame.n)
    else if (frame.t === 'resync') this.#subscription.restart()
    else void this.#reply(frame)
  }

  async #reply({ id, command, request }: CallFrame): Promise<void> {
    // A snapshot of a temporary ring does not save the user's own.
    const saves = command === 'snapshot.export' && this.#lab.model.parked === null
    const reply = await dispatch(this.#lab, command, request)
    if (saves && reply.ok) this.#setUnsaved(false)
    // The nodes share this thread, so a large reply is serialized in steps.
    const parts: string[] = []
    for await (const part of paced(jsonParts({ t: 'reply', id, reply }))) parts.push(part)
    this.#post({ t: 'frame', parts })
  }

  #watchUser(): void {
    this.#lab.subscribe((update) => {
      if (update.kind === 'batch' && update.events.some(({ type }) => type === 'user')) this.#setUnsaved(true)
    })
  }

  #setUnsaved(isUnsaved: boolean): void {
    if (isUnsaved !== this.#isUnsaved) this.#post({ t: 'unsaved', isUnsaved })
    this.#isUnsaved = isUnsaved
  }
}
