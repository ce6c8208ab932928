// Original file: proto/replicas.proto

import type { View as _toruslab_View, View__Output as _toruslab_View__Output } from '../toruslab/View';
import type { Long } from '@grpc/proto-loader';

export interface ViewsOfResponse {
  'views'?: (_toruslab_View)[];
  /**
   * Whether somebody fell silent who may still come back, and who may know of newer ones.
   */
  'hasSilent'?: (boolean);
  /**
   * No version that the asked node has heard of has a later wall time. Whoever begins a lost range anew gives later ones.
   */
  'ceilingMs'?: (number | string | Long);
}

export interface ViewsOfResponse__Output {
  'views': (_toruslab_View__Output)[];
  /**
   * Whether somebody fell silent who may still come back, and who may know of newer ones.
   */
  'hasSilent': (boolean);
  /**
   * No version that the asked node has heard of has a later wall time. Whoever begins a lost range anew gives later ones.
   */
  'ceilingMs': (number);
}
