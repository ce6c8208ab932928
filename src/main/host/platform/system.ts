/** The platform of the desktop app and the command line: gRPC, real time, disks and other programs. */
import { isDeepStrictEqual } from 'node:util'
import { MAX_NODES } from '../../../shared/ring/limits'
import { GRPC_NETWORK } from '../../rpc/link/grpc-network'
import { REAL_TIME } from '../../util/timers'
import { IS_STRICT } from './containment'
import { DataFolder } from '../data/data-folder'
import { STORED } from '../keys/store-budget'
import { labTime } from '../time/lab-time'
import type { RingCredentials } from '../protocol/operations'
import { Enrollment } from './enrollment'
import { foreignAdapter } from './foreign-adapter'
import type { Platform } from './platform'
import { SecureRandom } from './secure-random'

/** The credentials that each enrollment was created with. */
const presented = new WeakMap<Enrollment, RingCredentials>()

export const SYSTEM: Platform = {
  timers: REAL_TIME,
  random: new SecureRandom(),
  network: GRPC_NETWORK,
  budget: STORED,
  maxNodes: MAX_NODES,
  isStrict: IS_STRICT,
  labTime,
  disk: DataFolder,
  foreignAdapter,
  enroll: (nodes, credentials, current) => {
    const fits = current !== null && isDeepStrictEqual(credentials, presented.get(current))
    const enrollment = fits ? current : new Enrollment(nodes, credentials)
    enrollment.nodes = nodes
    presented.set(enrollment, credentials)
    return enrollment
  }
}
