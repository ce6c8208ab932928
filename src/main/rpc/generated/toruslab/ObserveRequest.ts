// Original file: proto/observer.proto

import type { Long } from '@grpc/proto-loader';

export interface ObserveRequest {
  /**
   * The process run that `after` refers to, from an earlier batch; empty on the first call.
   */
  'run'?: (string);
  /**
   * The number of the last batch that the caller received.
   */
  'after'?: (number | string | Long);
}

export interface ObserveRequest__Output {
  /**
   * The process run that `after` refers to, from an earlier batch; empty on the first call.
   */
  'run': (string);
  /**
   * The number of the last batch that the caller received.
   */
  'after': (number);
}
