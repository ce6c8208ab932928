/** Blocks navigation away from the app. Electron's guards only see loads, so they miss URLs such as `about:blank`. */

/** The page globals used here. Older engines and tests have no `navigation`. */
export interface PageGlobals {
  location?: { href: string }
  navigation?: { addEventListener(type: 'navigate', listener: (event: NavigateEvent) => void): void }
}

interface NavigateEvent {
  readonly cancelable: boolean
  /** The file name of a download, which does not leave the page. */
  readonly downloadRequest?: string | null
  readonly destination: { readonly url: string }
  preventDefault(): void
}

/** Stops the page's scripts from navigating the frame to another origin. Runs before any of them. */
export function keepPage({ location, navigation }: PageGlobals): void {
  navigation?.addEventListener('navigate', (event) => {
    const stays = (event.downloadRequest ?? null) !== null
    if (!stays && event.cancelable && originOf(event.destination.url) !== originOf(location?.href ?? ''))
      event.preventDefault()
  })
}

/** `URL.origin` is "null" for custom schemes. */
function originOf(address: string): string {
  try {
    const { protocol, host } = new URL(address)
    return `${protocol}//${host}`
  } catch {
    return address
  }
}
