// Original file: proto/observer.proto

import type { Long } from '@grpc/proto-loader';

export interface Answer {
  /**
   * JSON; empty when the command failed.
   */
  'value'?: (string);
  /**
   * On failure: an error code and a human-readable message.
   */
  'code'?: (string);
  'message'?: (string);
  /**
   * The command's effects appear in the batches up to this number.
   */
  'number'?: (number | string | Long);
  /**
   * The process's Unix time in ms.
   */
  'wallMs'?: (number | string);
  /**
   * If the result exceeds one message, a handle for the remainder, to be fetched with the command `rest`.
   */
  'rest'?: (string);
  /**
   * On failure: what caused it, for programs. Usually empty.
   */
  'reasonCode'?: (string);
}

export interface Answer__Output {
  /**
   * JSON; empty when the command failed.
   */
  'value': (string);
  /**
   * On failure: an error code and a human-readable message.
   */
  'code': (string);
  'message': (string);
  /**
   * The command's effects appear in the batches up to this number.
   */
  'number': (number);
  /**
   * The process's Unix time in ms.
   */
  'wallMs': (number);
  /**
   * If the result exceeds one message, a handle for the remainder, to be fetched with the command `rest`.
   */
  'rest': (string);
  /**
   * On failure: what caused it, for programs. Usually empty.
   */
  'reasonCode': (string);
}
