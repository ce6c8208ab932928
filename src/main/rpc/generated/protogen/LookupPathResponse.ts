// Original file: proto/torus.proto

import type { Node as _protogen_Node, Node__Output as _protogen_Node__Output } from '../protogen/Node';

export interface LookupPathResponse {
  'key'?: (string);
  'keyHash'?: (Buffer | Uint8Array | string);
  'responsibleNode'?: (_protogen_Node | null);
  /**
   * The nodes that handled the query, starting with the callee and excluding the owner.
   */
  'path'?: (_protogen_Node)[];
  /**
   * The path length minus one: the step to the owner is not counted.
   */
  'hops'?: (number);
}

export interface LookupPathResponse__Output {
  'key': (string);
  'keyHash': (Buffer);
  'responsibleNode': (_protogen_Node__Output | null);
  /**
   * The nodes that handled the query, starting with the callee and excluding the owner.
   */
  'path': (_protogen_Node__Output)[];
  /**
   * The path length minus one: the step to the owner is not counted.
   */
  'hops': (number);
}
