/** Adds the `share.*` commands to a lab. The lab itself knows nothing of viewers. */
import { refused } from '../../../shared/api/connection'
import type { Accepted, Caller, CommandName, Reply } from '../../../shared/api/contract'
import type { ShareStatus } from '../../../shared/api/share'
import { messageOf } from '../../../shared/util/errors'
import { Semaphore } from '../../../shared/util/semaphore'
import type { LabApi } from '../../api/lab-api'
import { addressReader } from './addresses'
import { Links, proxyUrlOf } from './links'
import type { ListenerOptions, ShareListener } from './listener'
import { SavedLink } from './saved-link'
import { followRingStart, labSince, type RingStart } from './shared-past'

/** Shorter than the idle timeouts of HTTP clients. */
const STATUS_WAIT_MS = 20_000
/** Node has no event for a change of network. */
const NETWORK_POLL_MS = 2000

type ClosableLab = LabApi & { close(): Promise<void> }

export interface ShareOptions {
  /** The built renderer, an absolute path. */
  rendererDir: string
  /** Where `saveLink` saves the link. */
  settingsFolder: string | undefined
  /** A file of the user's that holds the secret of every link, regardless of `saveLink`. */
  secretFile?: string | undefined
  /** Called when a change of network has changed the links, or made them unreachable. */
  onNetwork?: (status: Links['status']) => void
  /** Called when sharing starts or stops. */
  onSharing?: (isSharing: boolean) => void
}

/** The lab with sharing, which is off until `share.start`. Closing it ends the sharing first. */
export function shareableLab(lab: ClosableLab, options: ShareOptions): ClosableLab {
  const sharing = new Sharing(lab, options)
  const handle = (command: CommandName, request: never, caller?: Caller): Promise<Reply> => {
    if (command === 'share.status') return sharing.status(request)
    if (command === 'share.start') return sharing.start(request)
    if (command === 'share.set') return sharing.set(request)
    return command === 'share.stop' ? sharing.stop() : lab.handle(command, request, caller)
  }
  return {
    handle: handle as LabApi['handle'],
    subscribe: (listener) => lab.subscribe(listener),
    refilled: async () => lab.refilled?.(),
    listenCalls: (listener) => lab.listenCalls?.(listener) ?? (() => {}),
    close: () => sharing.close().then(() => lab.close())
  }
}

class Sharing {
  readonly #lab: LabApi
  readonly #options: ShareOptions
  /** Starts, stops and changes of network run one at a time. */
  readonly #turn = new Semaphore(1)
  readonly #waiters = new Set<() => void>()
  readonly #saved: SavedLink
  readonly #ringStart: () => RingStart | null
  readonly #readAddresses = addressReader()
  #open: { listener: ShareListener; links: Links; poll: NodeJS.Timeout } | null = null
  #revision = 0
  #isClosed = false

  constructor(lab: LabApi, options: ShareOptions) {
    this.#lab = lab
    this.#options = options
    this.#ringStart = followRingStart(lab)
    this.#saved = new SavedLink(options.settingsFolder, options.secretFile)
  }

  async status({ seen }: Accepted<'share.status'>): Promise<Reply> {
    if (seen === this.#revision) await this.#nextChange()
    return this.#status()
  }

  async start({ host, port, url, showsValues, saveLink }: Accepted<'share.start'>): Promise<Reply> {
    const release = await this.#turn.take()
    try {
      if (this.#isClosed) return refused('cancelled', 'lab is closing')
      if (this.#open !== null) return refused('conflict', `ring is already shared on port ${this.#open.listener.port}`)
      const proxy = url === undefined ? null : proxyUrlOf(url)
      const secret = this.#saved.secret(saveLink === true)
      const addresses = await this.#readAddresses()
      const savedPort = saveLink === true && port === 0 ? this.#saved.address?.port : undefined
      const listen = (at: number): Promise<ShareListener> => this.#listen({ host, port: at, secret, showsValues })
      const listener = await (savedPort === undefined ? listen(port) : listen(savedPort).catch(() => listen(0)))
      try {
        if (saveLink === true) this.#saved.saveAddress({ host, port: listener.port, url })
        else if (saveLink === false) this.#saved.delete()
      } catch (cause) {
        await listener.close()
        throw cause
      }
      const links = new Links({ listener, host, proxy, secret }, addresses)
      this.#open = { listener, links, poll: setInterval(() => void this.#followNetwork(), NETWORK_POLL_MS) }
      this.#options.onSharing?.(true)
      this.#changed()
      return await this.#status()
    } catch (cause) {
      return refused('invalid', messageOf(cause))
    } finally {
      release()
    }
  }

  async set({ showsValues }: Accepted<'share.set'>): Promise<Reply> {
    if (this.#open === null) return refused('conflict', 'ring is not shared')
    this.#open.listener.showsValues = showsValues
    this.#changed()
    return this.#status()
  }

  async stop(): Promise<Reply> {
    const release = await this.#turn.take()
    clearInterval(this.#open?.poll)
    const closing = this.#open?.listener.close()
    if (this.#open !== null) this.#options.onSharing?.(false)
    this.#open = null
    await Promise.resolve(closing).finally(release)
    this.#changed()
    return this.#status()
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.stop()
  }

  async #listen(options: Pick<ListenerOptions, 'host' | 'port' | 'secret' | 'showsValues'>): Promise<ShareListener> {
    // Loaded on demand, so that the window opens sooner.
    const { ShareListener: Listener } = await import('./listener')
    const { rendererDir } = this.#options
    const lab = labSince(this.#lab, this.#ringStart())
    return Listener.open({ ...options, lab, rendererDir, onViewers: () => this.#changed() })
  }

  async #followNetwork(): Promise<void> {
    const addresses = await this.#readAddresses()
    const release = await this.#turn.take()
    const links = this.#open?.links
    const before = JSON.stringify(links?.status)
    await links?.follow(addresses)
    release()
    if (links === undefined || JSON.stringify(links.status) === before) return
    this.#changed()
    this.#options.onNetwork?.(links.status)
  }

  async #status(): Promise<Reply> {
    const addresses = await this.#readAddresses()
    const savedAddress = this.#saved.address
    const open = this.#open
    const value: ShareStatus = {
      revision: this.#revision,
      addresses: addresses.map(({ address, name }) => ({ address, name })),
      isLinkSaved: this.#saved.hasSecret,
      ...(this.#options.secretFile !== undefined && { isSecretFixed: true }),
      ...(savedAddress && { savedAddress }),
      sharing: open && {
        port: open.listener.port,
        ...open.links.status,
        viewers: open.listener.viewers,
        showsValues: open.listener.showsValues
      }
    }
    return { ok: true, value }
  }

  #changed(): void {
    this.#revision++
    for (const wake of this.#waiters) wake()
  }

  #nextChange(): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        clearTimeout(timer)
        this.#waiters.delete(wake)
        resolve()
      }
      const timer = setTimeout(wake, STATUS_WAIT_MS).unref()
      this.#waiters.add(wake)
    })
  }
}
