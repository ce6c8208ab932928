/** A host on gRPC that runs in its caller's thread, for tests, the command line and benchmarks. */
import { PlatformHost } from './platform-host'
import { SYSTEM } from './platform/system'
import type { HostOptions } from './protocol/connection'

export class InlineHost extends PlatformHost {
  constructor(options: HostOptions) {
    super(SYSTEM, options)
  }
}
