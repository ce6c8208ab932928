// Original file: proto/storage.proto

import type { Version as _toruslab_Version, Version__Output as _toruslab_Version__Output } from '../toruslab/Version';

/**
 * A write whose record was replaced in the last seconds, with the operation that asked for it.
 */
export interface ReplacedWrite {
  'operation'?: (string);
  'keyId'?: (Buffer | Uint8Array | string);
  'version'?: (_toruslab_Version | null);
  /**
   * Whether a reader saw the key when it was written.
   */
  'existed'?: (boolean);
  /**
   * The version that took its place; absent where its record was dropped, as old tombstones are.
   */
  'by'?: (_toruslab_Version | null);
}

/**
 * A write whose record was replaced in the last seconds, with the operation that asked for it.
 */
export interface ReplacedWrite__Output {
  'operation': (string);
  'keyId': (Buffer);
  'version': (_toruslab_Version__Output | null);
  /**
   * Whether a reader saw the key when it was written.
   */
  'existed': (boolean);
  /**
   * The version that took its place; absent where its record was dropped, as old tombstones are.
   */
  'by': (_toruslab_Version__Output | null);
}
