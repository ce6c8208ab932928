// Original file: proto/storage.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Too few members of the view of (start, end] answered. A write may be stored, so its next attempt is a retry.
 */
export interface DataUnreachable {
  'start'?: (Buffer | Uint8Array | string);
  'end'?: (Buffer | Uint8Array | string);
  'reached'?: (number | string | Long);
  'copies'?: (number | string | Long);
}

/**
 * Too few members of the view of (start, end] answered. A write may be stored, so its next attempt is a retry.
 */
export interface DataUnreachable__Output {
  'start': (Buffer);
  'end': (Buffer);
  'reached': (number);
  'copies': (number);
}
