// Original file: proto/torus.proto

import type { Long } from '@grpc/proto-loader';

export interface KeyValuePair {
  /**
   * The id of the key in lower-case hex without leading zeros.
   */
  'key'?: (string);
  'value'?: (Buffer | Uint8Array | string);
  /**
   * The remaining time to live; 0 for no expiry.
   */
  'ttlSeconds'?: (number | string | Long);
}

export interface KeyValuePair__Output {
  /**
   * The id of the key in lower-case hex without leading zeros.
   */
  'key': (string);
  'value': (Buffer);
  /**
   * The remaining time to live; 0 for no expiry.
   */
  'ttlSeconds': (number);
}
