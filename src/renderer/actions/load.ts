/** Actions that start and stop the load generator. */
import type { Request } from '../../shared/api/contract'
import { requestOrToast } from './lab'

/** Starts clients that send requests to the ring for a set time. */
export async function startLoad(request: Request<'load.start'>): Promise<void> {
  await requestOrToast('load.start', request)
}

/** Stops sending new requests; the lab then checks the clients' histories. */
export async function stopLoad(): Promise<void> {
  await requestOrToast('load.stop', {})
}
