/** Actions that fill in, start and stop the load generator. */
import type { Request } from '../../shared/api/contract'
import type { Id } from '../../shared/ring/ids'
import { createStore, useStore } from '../ui/store'
import { requestOrToast } from './lab'
import { showInDrawer } from './window'

/** The content of the load's form. It is in a store so that it survives closing the tab, and an experiment can fill it. */
interface LoadDraft {
  /** The text of the fields, by name. A field that is absent has its default. */
  texts: Readonly<Record<string, string>>
  node: Id | null
}

const draft = createStore<LoadDraft>({ texts: {}, node: null })

export const useLoadDraft = (): LoadDraft => useStore(draft, (content) => content)
export const changeLoadDraft = (change: Partial<LoadDraft>): void =>
  draft.update((content) => ({ ...content, ...change }))

/** Opens the form with this load, and with defaults in the other fields. */
export function editLoad(
  load: Required<Pick<Request<'load.start'>, 'mix' | 'distribution' | 'ratePerSecond' | 'forMs'>>
): void {
  const fields = {
    ...load.mix,
    distribution: load.distribution,
    rate: load.ratePerSecond,
    forSeconds: load.forMs / 1000
  }
  const texts = Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, String(value)]))
  changeLoadDraft({ texts, node: null })
  showInDrawer('load')
}

/** Starts clients that send requests to the ring for a set time. */
export async function startLoad(request: Request<'load.start'>): Promise<void> {
  await requestOrToast('load.start', request)
}

/** Stops sending new requests; the lab then checks the clients' histories. */
export async function stopLoad(): Promise<void> {
  await requestOrToast('load.stop', {})
}
