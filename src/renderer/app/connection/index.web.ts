/** index.ts for the web page, which carries its lab with it. */
import type { LabConnection } from '../../../shared/api/contract'
import { startsOwnRing } from '../../actions/links'
import { guardUnsavedWork } from './unsaved-work'
import { workerConnection } from './worker'

/** The bundled src/main/web/worker.ts. The build fills it in. */
declare const LAB_WORKER_SCRIPT: string

/** Starts the lab in a Web Worker and connects to it. Call it once. */
export function openConnection(): LabConnection {
  return workerConnection({
    script: new Blob([LAB_WORKER_SCRIPT], { type: 'text/javascript' }),
    startsRing: !startsOwnRing(location.hash),
    onUnsaved: guardUnsavedWork()
  })
}
