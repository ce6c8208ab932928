// Original file: proto/replicas.proto

import type { Member as _toruslab_Member, Member__Output as _toruslab_Member__Output } from '../toruslab/Member';
import type { Long } from '@grpc/proto-loader';

export interface View {
  'start'?: (Buffer | Uint8Array | string);
  'end'?: (Buffer | Uint8Array | string);
  'epoch'?: (number | string | Long);
  /**
   * The first one coordinates. At most 8.
   */
  'members'?: (_toruslab_Member)[];
  /**
   * Every version given in this view has a later wall time.
   */
  'floorMs'?: (number | string | Long);
  /**
   * So many members of the view before it were dead that acknowledged writes may be missing.
   */
  'lossy'?: (boolean);
  /**
   * Deletions up to this wall time are forgotten: what is as old and not with the members was deleted.
   */
  'forgottenMs'?: (number | string | Long);
  /**
   * When a view before it was lost with its members, milliseconds since 1970; 0 for never.
   */
  'lostMs'?: (number | string | Long);
  /**
   * When a view before it last ended without a majority of its members; 0 for never.
   */
  'partedMs'?: (number | string | Long);
}

export interface View__Output {
  'start': (Buffer);
  'end': (Buffer);
  'epoch': (number);
  /**
   * The first one coordinates. At most 8.
   */
  'members': (_toruslab_Member__Output)[];
  /**
   * Every version given in this view has a later wall time.
   */
  'floorMs': (number);
  /**
   * So many members of the view before it were dead that acknowledged writes may be missing.
   */
  'lossy': (boolean);
  /**
   * Deletions up to this wall time are forgotten: what is as old and not with the members was deleted.
   */
  'forgottenMs': (number);
  /**
   * When a view before it was lost with its members, milliseconds since 1970; 0 for never.
   */
  'lostMs': (number);
  /**
   * When a view before it last ended without a majority of its members; 0 for never.
   */
  'partedMs': (number);
}
