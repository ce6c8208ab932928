// Original file: proto/replicas.proto

import type { ReplacedWrite as _toruslab_ReplacedWrite, ReplacedWrite__Output as _toruslab_ReplacedWrite__Output } from '../toruslab/ReplacedWrite';

export interface ReplacedWritesRequest {
  'start'?: (Buffer | Uint8Array | string);
  'end'?: (Buffer | Uint8Array | string);
  /**
   * Go on behind this write; absent at first.
   */
  'after'?: (_toruslab_ReplacedWrite | null);
}

export interface ReplacedWritesRequest__Output {
  'start': (Buffer);
  'end': (Buffer);
  /**
   * Go on behind this write; absent at first.
   */
  'after': (_toruslab_ReplacedWrite__Output | null);
}
