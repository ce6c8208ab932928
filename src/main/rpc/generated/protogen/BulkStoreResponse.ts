// Original file: proto/torus.proto


export interface BulkStoreResponse {
  'success'?: (boolean);
  'count'?: (number);
  /**
   * Names the first item that was rejected, and why.
   */
  'error'?: (string);
}

export interface BulkStoreResponse__Output {
  'success': (boolean);
  'count': (number);
  /**
   * Names the first item that was rejected, and why.
   */
  'error': (string);
}
