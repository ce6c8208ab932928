/** Load: started and stopped. */
import type { Request } from '../../shared/api/contract'
import { requestOrToast } from './lab'

/** Lets clients ask the ring for a while. */
export async function startLoad(request: Request<'load.start'>): Promise<void> {
  await requestOrToast('load.start', request)
}

/** No request begins any more; what they saw is judged. */
export async function stopLoad(): Promise<void> {
  await requestOrToast('load.stop', {})
}
