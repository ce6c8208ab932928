// Original file: proto/torus.proto


export interface Node {
  'id'?: (Buffer | Uint8Array | string);
  'host'?: (string);
  /**
   * The port of the gRPC server.
   */
  'port'?: (number);
  /**
   * The port of the REST API; 0 for none.
   */
  'httpPort'?: (number);
  /**
   * The number of owned keys and of replicas; set only in the response of GetNodeInfo.
   */
  'keyCount'?: (number);
  'replicaCount'?: (number);
}

export interface Node__Output {
  'id': (Buffer);
  'host': (string);
  /**
   * The port of the gRPC server.
   */
  'port': (number);
  /**
   * The port of the REST API; 0 for none.
   */
  'httpPort': (number);
  /**
   * The number of owned keys and of replicas; set only in the response of GetNodeInfo.
   */
  'keyCount': (number);
  'replicaCount': (number);
}
