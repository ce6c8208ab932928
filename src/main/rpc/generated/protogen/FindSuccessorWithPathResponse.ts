// Original file: proto/torus.proto

import type { Node as _protogen_Node, Node__Output as _protogen_Node__Output } from '../protogen/Node';

export interface FindSuccessorWithPathResponse {
  'successor'?: (_protogen_Node | null);
  /**
   * The nodes that handled the query, starting with the callee and excluding the owner.
   */
  'path'?: (_protogen_Node)[];
}

export interface FindSuccessorWithPathResponse__Output {
  'successor': (_protogen_Node__Output | null);
  /**
   * The nodes that handled the query, starting with the callee and excluding the owner.
   */
  'path': (_protogen_Node__Output)[];
}
