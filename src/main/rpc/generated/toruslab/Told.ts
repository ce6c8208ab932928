// Original file: proto/observer.proto

import type { Long } from '@grpc/proto-loader';

/**
 * One batch of events.
 */
export interface Told {
  /**
   * Counts from 1 in each run of the process.
   */
  'number'?: (number | string | Long);
  'run'?: (string);
  /**
   * The batch holds the full state, not just changes. True for the first batch, and for the one after a gap.
   */
  'whole'?: (boolean);
  /**
   * The number of earlier batches that the caller did not receive and that have been discarded.
   */
  'missed'?: (number | string | Long);
  /**
   * The Unix time in ms that the batch's timestamps are relative to.
   */
  'zeroMs'?: (number | string);
  /**
   * The changes as JSON, and the calls between nodes in the recording's columnar format.
   */
  'changes'?: (string);
  'calls'?: (Buffer | Uint8Array | string);
}

/**
 * One batch of events.
 */
export interface Told__Output {
  /**
   * Counts from 1 in each run of the process.
   */
  'number': (number);
  'run': (string);
  /**
   * The batch holds the full state, not just changes. True for the first batch, and for the one after a gap.
   */
  'whole': (boolean);
  /**
   * The number of earlier batches that the caller did not receive and that have been discarded.
   */
  'missed': (number);
  /**
   * The Unix time in ms that the batch's timestamps are relative to.
   */
  'zeroMs': (number);
  /**
   * The changes as JSON, and the calls between nodes in the recording's columnar format.
   */
  'changes': (string);
  'calls': (Buffer);
}
