/** The presenter's view of the sharing, and the actions on it. */
import type { Request } from '../../../shared/api/contract'
import type { ShareStatus } from '../../../shared/api/share'
import { failureMessage } from '../../actions/lab'
import { toast } from '../../actions/window'
import { type Answer, sendRequest } from '../../state/queries/session'
import { createStore, useStore } from '../../ui/store'

/** A class arrives within seconds, and the count need not show every step. */
const PAUSE_MS = 250

const shareStore = createStore<ShareStatus | null>(null)

/** Null until the lab has answered. */
export const useShareStatus = (): ShareStatus | null => useStore(shareStore, (status) => status)

/** The link that the dialog showed last, while the ring is shared. */
const shownStore = createStore<string | null>(null)

export const markShown = (link: string): void => shownStore.update(() => link)

/** What the presenter must know about the link while the dialog is closed, or null. */
export function useLinkWarning(): string | null {
  const sharing = useShareStatus()?.sharing
  const shown = useStore(shownStore, (link) => link)
  if (sharing?.network === 'lost') return 'Link unreachable'
  const isNew = shown === null ? sharing?.network === 'changed' : shown !== sharing?.links[0]
  return isNew ? 'Link changed' : null
}

function store(status: ShareStatus): void {
  if (status.sharing === null) shownStore.update(() => null)
  shareStore.update(() => status)
}

/** Follows the status until the returned function is called. Another window or the REST API may change it too. */
export function watchSharing(): () => void {
  let isWatching = true
  const watch = async (seen?: number): Promise<void> => {
    const answer = await sendRequest('share.status', seen === undefined ? {} : { seen })
    if (!isWatching || !answer.ok) return
    if (answer.value.revision !== seen) store(answer.value)
    setTimeout(() => isWatching && void watch(answer.value.revision), PAUSE_MS)
  }
  void watch()
  return () => void (isWatching = false)
}

/** Stores the status in a reply. Returns the reason for a failure, or null. */
function taken(answer: Answer<'share.status'>): string | null {
  if (!answer.ok) return failureMessage(answer.error)
  store(answer.value)
  return null
}

function orToast(answer: Answer<'share.status'>): void {
  const problem = taken(answer)
  if (problem !== null) toast('bad', problem)
}

/** Reads the addresses again, because the computer may have joined another network. */
export const refreshSharing = (): Promise<void> => sendRequest('share.status', {}).then((answer) => void taken(answer))

/** Resolves with the reason for a failure, or null. Stops sharing again if `signal` aborts before the reply. */
export async function startSharing(request: Request<'share.start'>, signal: AbortSignal): Promise<string | null> {
  const answer = await sendRequest('share.start', request)
  return taken(answer.ok && signal.aborted ? await sendRequest('share.stop', {}) : answer)
}

export const setShowsValues = (showsValues: boolean): Promise<void> =>
  sendRequest('share.set', { showsValues }).then(orToast)

export const stopSharing = (): Promise<void> => sendRequest('share.stop', {}).then(orToast)
