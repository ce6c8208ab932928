/** The monitors of the nodes' data folders. */
import type { HostClient } from '../host-client'
import type { LabModel } from '../state/model'
import { DeletedFolders } from './deleted-folders'
import { StoppedFolders } from './stopped-folders'

/** Starts them. */
export const monitorFolders = (model: LabModel, host: HostClient): { close(): void }[] => [
  new DeletedFolders(model, host),
  new StoppedFolders(model, host)
]
