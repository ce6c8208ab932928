/** Load: started and stopped. */
import type { Request } from '../../shared/api/contract'
import { tell } from './lab'

/** Lets clients ask the ring for a while. */
export async function startLoad(request: Request<'load.start'>): Promise<void> {
  await tell('load.start', request)
}

/** No request begins any more; what they saw is judged. */
export async function stopLoad(): Promise<void> {
  await tell('load.stop', {})
}
