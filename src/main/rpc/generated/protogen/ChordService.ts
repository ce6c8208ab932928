// Original file: proto/torus.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { BulkStoreRequest as _protogen_BulkStoreRequest, BulkStoreRequest__Output as _protogen_BulkStoreRequest__Output } from '../protogen/BulkStoreRequest';
import type { BulkStoreResponse as _protogen_BulkStoreResponse, BulkStoreResponse__Output as _protogen_BulkStoreResponse__Output } from '../protogen/BulkStoreResponse';
import type { ClosestPrecedingFingerRequest as _protogen_ClosestPrecedingFingerRequest, ClosestPrecedingFingerRequest__Output as _protogen_ClosestPrecedingFingerRequest__Output } from '../protogen/ClosestPrecedingFingerRequest';
import type { ClosestPrecedingFingerResponse as _protogen_ClosestPrecedingFingerResponse, ClosestPrecedingFingerResponse__Output as _protogen_ClosestPrecedingFingerResponse__Output } from '../protogen/ClosestPrecedingFingerResponse';
import type { DeleteReplicaRequest as _protogen_DeleteReplicaRequest, DeleteReplicaRequest__Output as _protogen_DeleteReplicaRequest__Output } from '../protogen/DeleteReplicaRequest';
import type { DeleteReplicaResponse as _protogen_DeleteReplicaResponse, DeleteReplicaResponse__Output as _protogen_DeleteReplicaResponse__Output } from '../protogen/DeleteReplicaResponse';
import type { DeleteRequest as _protogen_DeleteRequest, DeleteRequest__Output as _protogen_DeleteRequest__Output } from '../protogen/DeleteRequest';
import type { DeleteResponse as _protogen_DeleteResponse, DeleteResponse__Output as _protogen_DeleteResponse__Output } from '../protogen/DeleteResponse';
import type { DeleteTransferredKeysRequest as _protogen_DeleteTransferredKeysRequest, DeleteTransferredKeysRequest__Output as _protogen_DeleteTransferredKeysRequest__Output } from '../protogen/DeleteTransferredKeysRequest';
import type { DeleteTransferredKeysResponse as _protogen_DeleteTransferredKeysResponse, DeleteTransferredKeysResponse__Output as _protogen_DeleteTransferredKeysResponse__Output } from '../protogen/DeleteTransferredKeysResponse';
import type { FindSuccessorRequest as _protogen_FindSuccessorRequest, FindSuccessorRequest__Output as _protogen_FindSuccessorRequest__Output } from '../protogen/FindSuccessorRequest';
import type { FindSuccessorResponse as _protogen_FindSuccessorResponse, FindSuccessorResponse__Output as _protogen_FindSuccessorResponse__Output } from '../protogen/FindSuccessorResponse';
import type { FindSuccessorWithPathRequest as _protogen_FindSuccessorWithPathRequest, FindSuccessorWithPathRequest__Output as _protogen_FindSuccessorWithPathRequest__Output } from '../protogen/FindSuccessorWithPathRequest';
import type { FindSuccessorWithPathResponse as _protogen_FindSuccessorWithPathResponse, FindSuccessorWithPathResponse__Output as _protogen_FindSuccessorWithPathResponse__Output } from '../protogen/FindSuccessorWithPathResponse';
import type { GetFingerTableRequest as _protogen_GetFingerTableRequest, GetFingerTableRequest__Output as _protogen_GetFingerTableRequest__Output } from '../protogen/GetFingerTableRequest';
import type { GetFingerTableResponse as _protogen_GetFingerTableResponse, GetFingerTableResponse__Output as _protogen_GetFingerTableResponse__Output } from '../protogen/GetFingerTableResponse';
import type { GetNodeInfoRequest as _protogen_GetNodeInfoRequest, GetNodeInfoRequest__Output as _protogen_GetNodeInfoRequest__Output } from '../protogen/GetNodeInfoRequest';
import type { GetNodeInfoResponse as _protogen_GetNodeInfoResponse, GetNodeInfoResponse__Output as _protogen_GetNodeInfoResponse__Output } from '../protogen/GetNodeInfoResponse';
import type { GetPredecessorRequest as _protogen_GetPredecessorRequest, GetPredecessorRequest__Output as _protogen_GetPredecessorRequest__Output } from '../protogen/GetPredecessorRequest';
import type { GetPredecessorResponse as _protogen_GetPredecessorResponse, GetPredecessorResponse__Output as _protogen_GetPredecessorResponse__Output } from '../protogen/GetPredecessorResponse';
import type { GetReplicaRequest as _protogen_GetReplicaRequest, GetReplicaRequest__Output as _protogen_GetReplicaRequest__Output } from '../protogen/GetReplicaRequest';
import type { GetReplicaResponse as _protogen_GetReplicaResponse, GetReplicaResponse__Output as _protogen_GetReplicaResponse__Output } from '../protogen/GetReplicaResponse';
import type { GetRequest as _protogen_GetRequest, GetRequest__Output as _protogen_GetRequest__Output } from '../protogen/GetRequest';
import type { GetResponse as _protogen_GetResponse, GetResponse__Output as _protogen_GetResponse__Output } from '../protogen/GetResponse';
import type { GetSuccessorListRequest as _protogen_GetSuccessorListRequest, GetSuccessorListRequest__Output as _protogen_GetSuccessorListRequest__Output } from '../protogen/GetSuccessorListRequest';
import type { GetSuccessorListResponse as _protogen_GetSuccessorListResponse, GetSuccessorListResponse__Output as _protogen_GetSuccessorListResponse__Output } from '../protogen/GetSuccessorListResponse';
import type { LookupPathRequest as _protogen_LookupPathRequest, LookupPathRequest__Output as _protogen_LookupPathRequest__Output } from '../protogen/LookupPathRequest';
import type { LookupPathResponse as _protogen_LookupPathResponse, LookupPathResponse__Output as _protogen_LookupPathResponse__Output } from '../protogen/LookupPathResponse';
import type { NotifyNodeLeavingRequest as _protogen_NotifyNodeLeavingRequest, NotifyNodeLeavingRequest__Output as _protogen_NotifyNodeLeavingRequest__Output } from '../protogen/NotifyNodeLeavingRequest';
import type { NotifyNodeLeavingResponse as _protogen_NotifyNodeLeavingResponse, NotifyNodeLeavingResponse__Output as _protogen_NotifyNodeLeavingResponse__Output } from '../protogen/NotifyNodeLeavingResponse';
import type { NotifyPredecessorLeavingRequest as _protogen_NotifyPredecessorLeavingRequest, NotifyPredecessorLeavingRequest__Output as _protogen_NotifyPredecessorLeavingRequest__Output } from '../protogen/NotifyPredecessorLeavingRequest';
import type { NotifyPredecessorLeavingResponse as _protogen_NotifyPredecessorLeavingResponse, NotifyPredecessorLeavingResponse__Output as _protogen_NotifyPredecessorLeavingResponse__Output } from '../protogen/NotifyPredecessorLeavingResponse';
import type { NotifyRequest as _protogen_NotifyRequest, NotifyRequest__Output as _protogen_NotifyRequest__Output } from '../protogen/NotifyRequest';
import type { NotifyResponse as _protogen_NotifyResponse, NotifyResponse__Output as _protogen_NotifyResponse__Output } from '../protogen/NotifyResponse';
import type { NotifySuccessorLeavingRequest as _protogen_NotifySuccessorLeavingRequest, NotifySuccessorLeavingRequest__Output as _protogen_NotifySuccessorLeavingRequest__Output } from '../protogen/NotifySuccessorLeavingRequest';
import type { NotifySuccessorLeavingResponse as _protogen_NotifySuccessorLeavingResponse, NotifySuccessorLeavingResponse__Output as _protogen_NotifySuccessorLeavingResponse__Output } from '../protogen/NotifySuccessorLeavingResponse';
import type { PingRequest as _protogen_PingRequest, PingRequest__Output as _protogen_PingRequest__Output } from '../protogen/PingRequest';
import type { PingResponse as _protogen_PingResponse, PingResponse__Output as _protogen_PingResponse__Output } from '../protogen/PingResponse';
import type { SetReplicaRequest as _protogen_SetReplicaRequest, SetReplicaRequest__Output as _protogen_SetReplicaRequest__Output } from '../protogen/SetReplicaRequest';
import type { SetReplicaResponse as _protogen_SetReplicaResponse, SetReplicaResponse__Output as _protogen_SetReplicaResponse__Output } from '../protogen/SetReplicaResponse';
import type { SetRequest as _protogen_SetRequest, SetRequest__Output as _protogen_SetRequest__Output } from '../protogen/SetRequest';
import type { SetResponse as _protogen_SetResponse, SetResponse__Output as _protogen_SetResponse__Output } from '../protogen/SetResponse';
import type { TransferKeysRequest as _protogen_TransferKeysRequest, TransferKeysRequest__Output as _protogen_TransferKeysRequest__Output } from '../protogen/TransferKeysRequest';
import type { TransferKeysResponse as _protogen_TransferKeysResponse, TransferKeysResponse__Output as _protogen_TransferKeysResponse__Output } from '../protogen/TransferKeysResponse';

export interface ChordServiceClient extends grpc.Client {
  /**
   * The keys of a node that leaves, by their ids in hex.
   */
  BulkStore(argument: _protogen_BulkStoreRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_BulkStoreResponse__Output>): grpc.ClientUnaryCall;
  BulkStore(argument: _protogen_BulkStoreRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_BulkStoreResponse__Output>): grpc.ClientUnaryCall;
  BulkStore(argument: _protogen_BulkStoreRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_BulkStoreResponse__Output>): grpc.ClientUnaryCall;
  BulkStore(argument: _protogen_BulkStoreRequest, callback: grpc.requestCallback<_protogen_BulkStoreResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The keys of a node that leaves, by their ids in hex.
   */
  bulkStore(argument: _protogen_BulkStoreRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_BulkStoreResponse__Output>): grpc.ClientUnaryCall;
  bulkStore(argument: _protogen_BulkStoreRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_BulkStoreResponse__Output>): grpc.ClientUnaryCall;
  bulkStore(argument: _protogen_BulkStoreRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_BulkStoreResponse__Output>): grpc.ClientUnaryCall;
  bulkStore(argument: _protogen_BulkStoreRequest, callback: grpc.requestCallback<_protogen_BulkStoreResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The callee's closest known predecessor of an id.
   */
  ClosestPrecedingFinger(argument: _protogen_ClosestPrecedingFingerRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_ClosestPrecedingFingerResponse__Output>): grpc.ClientUnaryCall;
  ClosestPrecedingFinger(argument: _protogen_ClosestPrecedingFingerRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_ClosestPrecedingFingerResponse__Output>): grpc.ClientUnaryCall;
  ClosestPrecedingFinger(argument: _protogen_ClosestPrecedingFingerRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_ClosestPrecedingFingerResponse__Output>): grpc.ClientUnaryCall;
  ClosestPrecedingFinger(argument: _protogen_ClosestPrecedingFingerRequest, callback: grpc.requestCallback<_protogen_ClosestPrecedingFingerResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The callee's closest known predecessor of an id.
   */
  closestPrecedingFinger(argument: _protogen_ClosestPrecedingFingerRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_ClosestPrecedingFingerResponse__Output>): grpc.ClientUnaryCall;
  closestPrecedingFinger(argument: _protogen_ClosestPrecedingFingerRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_ClosestPrecedingFingerResponse__Output>): grpc.ClientUnaryCall;
  closestPrecedingFinger(argument: _protogen_ClosestPrecedingFingerRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_ClosestPrecedingFingerResponse__Output>): grpc.ClientUnaryCall;
  closestPrecedingFinger(argument: _protogen_ClosestPrecedingFingerRequest, callback: grpc.requestCallback<_protogen_ClosestPrecedingFingerResponse__Output>): grpc.ClientUnaryCall;
  
  Delete(argument: _protogen_DeleteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_DeleteResponse__Output>): grpc.ClientUnaryCall;
  Delete(argument: _protogen_DeleteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_DeleteResponse__Output>): grpc.ClientUnaryCall;
  Delete(argument: _protogen_DeleteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_DeleteResponse__Output>): grpc.ClientUnaryCall;
  Delete(argument: _protogen_DeleteRequest, callback: grpc.requestCallback<_protogen_DeleteResponse__Output>): grpc.ClientUnaryCall;
  delete(argument: _protogen_DeleteRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_DeleteResponse__Output>): grpc.ClientUnaryCall;
  delete(argument: _protogen_DeleteRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_DeleteResponse__Output>): grpc.ClientUnaryCall;
  delete(argument: _protogen_DeleteRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_DeleteResponse__Output>): grpc.ClientUnaryCall;
  delete(argument: _protogen_DeleteRequest, callback: grpc.requestCallback<_protogen_DeleteResponse__Output>): grpc.ClientUnaryCall;
  
  DeleteReplica(argument: _protogen_DeleteReplicaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_DeleteReplicaResponse__Output>): grpc.ClientUnaryCall;
  DeleteReplica(argument: _protogen_DeleteReplicaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_DeleteReplicaResponse__Output>): grpc.ClientUnaryCall;
  DeleteReplica(argument: _protogen_DeleteReplicaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_DeleteReplicaResponse__Output>): grpc.ClientUnaryCall;
  DeleteReplica(argument: _protogen_DeleteReplicaRequest, callback: grpc.requestCallback<_protogen_DeleteReplicaResponse__Output>): grpc.ClientUnaryCall;
  deleteReplica(argument: _protogen_DeleteReplicaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_DeleteReplicaResponse__Output>): grpc.ClientUnaryCall;
  deleteReplica(argument: _protogen_DeleteReplicaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_DeleteReplicaResponse__Output>): grpc.ClientUnaryCall;
  deleteReplica(argument: _protogen_DeleteReplicaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_DeleteReplicaResponse__Output>): grpc.ClientUnaryCall;
  deleteReplica(argument: _protogen_DeleteReplicaRequest, callback: grpc.requestCallback<_protogen_DeleteReplicaResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Acknowledges a transfer, and counts the keys that TransferKeys returned and that were not written since. A lab node
   * serves them until the caller has become its predecessor, and then drops them.
   */
  DeleteTransferredKeys(argument: _protogen_DeleteTransferredKeysRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_DeleteTransferredKeysResponse__Output>): grpc.ClientUnaryCall;
  DeleteTransferredKeys(argument: _protogen_DeleteTransferredKeysRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_DeleteTransferredKeysResponse__Output>): grpc.ClientUnaryCall;
  DeleteTransferredKeys(argument: _protogen_DeleteTransferredKeysRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_DeleteTransferredKeysResponse__Output>): grpc.ClientUnaryCall;
  DeleteTransferredKeys(argument: _protogen_DeleteTransferredKeysRequest, callback: grpc.requestCallback<_protogen_DeleteTransferredKeysResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Acknowledges a transfer, and counts the keys that TransferKeys returned and that were not written since. A lab node
   * serves them until the caller has become its predecessor, and then drops them.
   */
  deleteTransferredKeys(argument: _protogen_DeleteTransferredKeysRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_DeleteTransferredKeysResponse__Output>): grpc.ClientUnaryCall;
  deleteTransferredKeys(argument: _protogen_DeleteTransferredKeysRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_DeleteTransferredKeysResponse__Output>): grpc.ClientUnaryCall;
  deleteTransferredKeys(argument: _protogen_DeleteTransferredKeysRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_DeleteTransferredKeysResponse__Output>): grpc.ClientUnaryCall;
  deleteTransferredKeys(argument: _protogen_DeleteTransferredKeysRequest, callback: grpc.requestCallback<_protogen_DeleteTransferredKeysResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The owner of an id. For the very id of a node it is the node after it: a node that comes back asks for its own.
   */
  FindSuccessor(argument: _protogen_FindSuccessorRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_FindSuccessorResponse__Output>): grpc.ClientUnaryCall;
  FindSuccessor(argument: _protogen_FindSuccessorRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_FindSuccessorResponse__Output>): grpc.ClientUnaryCall;
  FindSuccessor(argument: _protogen_FindSuccessorRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_FindSuccessorResponse__Output>): grpc.ClientUnaryCall;
  FindSuccessor(argument: _protogen_FindSuccessorRequest, callback: grpc.requestCallback<_protogen_FindSuccessorResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The owner of an id. For the very id of a node it is the node after it: a node that comes back asks for its own.
   */
  findSuccessor(argument: _protogen_FindSuccessorRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_FindSuccessorResponse__Output>): grpc.ClientUnaryCall;
  findSuccessor(argument: _protogen_FindSuccessorRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_FindSuccessorResponse__Output>): grpc.ClientUnaryCall;
  findSuccessor(argument: _protogen_FindSuccessorRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_FindSuccessorResponse__Output>): grpc.ClientUnaryCall;
  findSuccessor(argument: _protogen_FindSuccessorRequest, callback: grpc.requestCallback<_protogen_FindSuccessorResponse__Output>): grpc.ClientUnaryCall;
  
  FindSuccessorWithPath(argument: _protogen_FindSuccessorWithPathRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_FindSuccessorWithPathResponse__Output>): grpc.ClientUnaryCall;
  FindSuccessorWithPath(argument: _protogen_FindSuccessorWithPathRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_FindSuccessorWithPathResponse__Output>): grpc.ClientUnaryCall;
  FindSuccessorWithPath(argument: _protogen_FindSuccessorWithPathRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_FindSuccessorWithPathResponse__Output>): grpc.ClientUnaryCall;
  FindSuccessorWithPath(argument: _protogen_FindSuccessorWithPathRequest, callback: grpc.requestCallback<_protogen_FindSuccessorWithPathResponse__Output>): grpc.ClientUnaryCall;
  findSuccessorWithPath(argument: _protogen_FindSuccessorWithPathRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_FindSuccessorWithPathResponse__Output>): grpc.ClientUnaryCall;
  findSuccessorWithPath(argument: _protogen_FindSuccessorWithPathRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_FindSuccessorWithPathResponse__Output>): grpc.ClientUnaryCall;
  findSuccessorWithPath(argument: _protogen_FindSuccessorWithPathRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_FindSuccessorWithPathResponse__Output>): grpc.ClientUnaryCall;
  findSuccessorWithPath(argument: _protogen_FindSuccessorWithPathRequest, callback: grpc.requestCallback<_protogen_FindSuccessorWithPathResponse__Output>): grpc.ClientUnaryCall;
  
  Get(argument: _protogen_GetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetResponse__Output>): grpc.ClientUnaryCall;
  Get(argument: _protogen_GetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_GetResponse__Output>): grpc.ClientUnaryCall;
  Get(argument: _protogen_GetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetResponse__Output>): grpc.ClientUnaryCall;
  Get(argument: _protogen_GetRequest, callback: grpc.requestCallback<_protogen_GetResponse__Output>): grpc.ClientUnaryCall;
  get(argument: _protogen_GetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetResponse__Output>): grpc.ClientUnaryCall;
  get(argument: _protogen_GetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_GetResponse__Output>): grpc.ClientUnaryCall;
  get(argument: _protogen_GetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetResponse__Output>): grpc.ClientUnaryCall;
  get(argument: _protogen_GetRequest, callback: grpc.requestCallback<_protogen_GetResponse__Output>): grpc.ClientUnaryCall;
  
  GetFingerTable(argument: _protogen_GetFingerTableRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetFingerTableResponse__Output>): grpc.ClientUnaryCall;
  GetFingerTable(argument: _protogen_GetFingerTableRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_GetFingerTableResponse__Output>): grpc.ClientUnaryCall;
  GetFingerTable(argument: _protogen_GetFingerTableRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetFingerTableResponse__Output>): grpc.ClientUnaryCall;
  GetFingerTable(argument: _protogen_GetFingerTableRequest, callback: grpc.requestCallback<_protogen_GetFingerTableResponse__Output>): grpc.ClientUnaryCall;
  getFingerTable(argument: _protogen_GetFingerTableRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetFingerTableResponse__Output>): grpc.ClientUnaryCall;
  getFingerTable(argument: _protogen_GetFingerTableRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_GetFingerTableResponse__Output>): grpc.ClientUnaryCall;
  getFingerTable(argument: _protogen_GetFingerTableRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetFingerTableResponse__Output>): grpc.ClientUnaryCall;
  getFingerTable(argument: _protogen_GetFingerTableRequest, callback: grpc.requestCallback<_protogen_GetFingerTableResponse__Output>): grpc.ClientUnaryCall;
  
  GetNodeInfo(argument: _protogen_GetNodeInfoRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetNodeInfoResponse__Output>): grpc.ClientUnaryCall;
  GetNodeInfo(argument: _protogen_GetNodeInfoRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_GetNodeInfoResponse__Output>): grpc.ClientUnaryCall;
  GetNodeInfo(argument: _protogen_GetNodeInfoRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetNodeInfoResponse__Output>): grpc.ClientUnaryCall;
  GetNodeInfo(argument: _protogen_GetNodeInfoRequest, callback: grpc.requestCallback<_protogen_GetNodeInfoResponse__Output>): grpc.ClientUnaryCall;
  getNodeInfo(argument: _protogen_GetNodeInfoRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetNodeInfoResponse__Output>): grpc.ClientUnaryCall;
  getNodeInfo(argument: _protogen_GetNodeInfoRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_GetNodeInfoResponse__Output>): grpc.ClientUnaryCall;
  getNodeInfo(argument: _protogen_GetNodeInfoRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetNodeInfoResponse__Output>): grpc.ClientUnaryCall;
  getNodeInfo(argument: _protogen_GetNodeInfoRequest, callback: grpc.requestCallback<_protogen_GetNodeInfoResponse__Output>): grpc.ClientUnaryCall;
  
  GetPredecessor(argument: _protogen_GetPredecessorRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetPredecessorResponse__Output>): grpc.ClientUnaryCall;
  GetPredecessor(argument: _protogen_GetPredecessorRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_GetPredecessorResponse__Output>): grpc.ClientUnaryCall;
  GetPredecessor(argument: _protogen_GetPredecessorRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetPredecessorResponse__Output>): grpc.ClientUnaryCall;
  GetPredecessor(argument: _protogen_GetPredecessorRequest, callback: grpc.requestCallback<_protogen_GetPredecessorResponse__Output>): grpc.ClientUnaryCall;
  getPredecessor(argument: _protogen_GetPredecessorRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetPredecessorResponse__Output>): grpc.ClientUnaryCall;
  getPredecessor(argument: _protogen_GetPredecessorRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_GetPredecessorResponse__Output>): grpc.ClientUnaryCall;
  getPredecessor(argument: _protogen_GetPredecessorRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetPredecessorResponse__Output>): grpc.ClientUnaryCall;
  getPredecessor(argument: _protogen_GetPredecessorRequest, callback: grpc.requestCallback<_protogen_GetPredecessorResponse__Output>): grpc.ClientUnaryCall;
  
  GetReplica(argument: _protogen_GetReplicaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetReplicaResponse__Output>): grpc.ClientUnaryCall;
  GetReplica(argument: _protogen_GetReplicaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_GetReplicaResponse__Output>): grpc.ClientUnaryCall;
  GetReplica(argument: _protogen_GetReplicaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetReplicaResponse__Output>): grpc.ClientUnaryCall;
  GetReplica(argument: _protogen_GetReplicaRequest, callback: grpc.requestCallback<_protogen_GetReplicaResponse__Output>): grpc.ClientUnaryCall;
  getReplica(argument: _protogen_GetReplicaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetReplicaResponse__Output>): grpc.ClientUnaryCall;
  getReplica(argument: _protogen_GetReplicaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_GetReplicaResponse__Output>): grpc.ClientUnaryCall;
  getReplica(argument: _protogen_GetReplicaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetReplicaResponse__Output>): grpc.ClientUnaryCall;
  getReplica(argument: _protogen_GetReplicaRequest, callback: grpc.requestCallback<_protogen_GetReplicaResponse__Output>): grpc.ClientUnaryCall;
  
  GetSuccessorList(argument: _protogen_GetSuccessorListRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetSuccessorListResponse__Output>): grpc.ClientUnaryCall;
  GetSuccessorList(argument: _protogen_GetSuccessorListRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_GetSuccessorListResponse__Output>): grpc.ClientUnaryCall;
  GetSuccessorList(argument: _protogen_GetSuccessorListRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetSuccessorListResponse__Output>): grpc.ClientUnaryCall;
  GetSuccessorList(argument: _protogen_GetSuccessorListRequest, callback: grpc.requestCallback<_protogen_GetSuccessorListResponse__Output>): grpc.ClientUnaryCall;
  getSuccessorList(argument: _protogen_GetSuccessorListRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetSuccessorListResponse__Output>): grpc.ClientUnaryCall;
  getSuccessorList(argument: _protogen_GetSuccessorListRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_GetSuccessorListResponse__Output>): grpc.ClientUnaryCall;
  getSuccessorList(argument: _protogen_GetSuccessorListRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_GetSuccessorListResponse__Output>): grpc.ClientUnaryCall;
  getSuccessorList(argument: _protogen_GetSuccessorListRequest, callback: grpc.requestCallback<_protogen_GetSuccessorListResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The owner of a key, and the nodes that handled the lookup.
   */
  LookupPath(argument: _protogen_LookupPathRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_LookupPathResponse__Output>): grpc.ClientUnaryCall;
  LookupPath(argument: _protogen_LookupPathRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_LookupPathResponse__Output>): grpc.ClientUnaryCall;
  LookupPath(argument: _protogen_LookupPathRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_LookupPathResponse__Output>): grpc.ClientUnaryCall;
  LookupPath(argument: _protogen_LookupPathRequest, callback: grpc.requestCallback<_protogen_LookupPathResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The owner of a key, and the nodes that handled the lookup.
   */
  lookupPath(argument: _protogen_LookupPathRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_LookupPathResponse__Output>): grpc.ClientUnaryCall;
  lookupPath(argument: _protogen_LookupPathRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_LookupPathResponse__Output>): grpc.ClientUnaryCall;
  lookupPath(argument: _protogen_LookupPathRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_LookupPathResponse__Output>): grpc.ClientUnaryCall;
  lookupPath(argument: _protogen_LookupPathRequest, callback: grpc.requestCallback<_protogen_LookupPathResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * "I may be your predecessor."
   */
  Notify(argument: _protogen_NotifyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifyResponse__Output>): grpc.ClientUnaryCall;
  Notify(argument: _protogen_NotifyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_NotifyResponse__Output>): grpc.ClientUnaryCall;
  Notify(argument: _protogen_NotifyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifyResponse__Output>): grpc.ClientUnaryCall;
  Notify(argument: _protogen_NotifyRequest, callback: grpc.requestCallback<_protogen_NotifyResponse__Output>): grpc.ClientUnaryCall;
  /**
   * "I may be your predecessor."
   */
  notify(argument: _protogen_NotifyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifyResponse__Output>): grpc.ClientUnaryCall;
  notify(argument: _protogen_NotifyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_NotifyResponse__Output>): grpc.ClientUnaryCall;
  notify(argument: _protogen_NotifyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifyResponse__Output>): grpc.ClientUnaryCall;
  notify(argument: _protogen_NotifyRequest, callback: grpc.requestCallback<_protogen_NotifyResponse__Output>): grpc.ClientUnaryCall;
  
  NotifyNodeLeaving(argument: _protogen_NotifyNodeLeavingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifyNodeLeavingResponse__Output>): grpc.ClientUnaryCall;
  NotifyNodeLeaving(argument: _protogen_NotifyNodeLeavingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_NotifyNodeLeavingResponse__Output>): grpc.ClientUnaryCall;
  NotifyNodeLeaving(argument: _protogen_NotifyNodeLeavingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifyNodeLeavingResponse__Output>): grpc.ClientUnaryCall;
  NotifyNodeLeaving(argument: _protogen_NotifyNodeLeavingRequest, callback: grpc.requestCallback<_protogen_NotifyNodeLeavingResponse__Output>): grpc.ClientUnaryCall;
  notifyNodeLeaving(argument: _protogen_NotifyNodeLeavingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifyNodeLeavingResponse__Output>): grpc.ClientUnaryCall;
  notifyNodeLeaving(argument: _protogen_NotifyNodeLeavingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_NotifyNodeLeavingResponse__Output>): grpc.ClientUnaryCall;
  notifyNodeLeaving(argument: _protogen_NotifyNodeLeavingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifyNodeLeavingResponse__Output>): grpc.ClientUnaryCall;
  notifyNodeLeaving(argument: _protogen_NotifyNodeLeavingRequest, callback: grpc.requestCallback<_protogen_NotifyNodeLeavingResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * A leaving node calls its predecessor, its successor, and every node in its successor list.
   */
  NotifyPredecessorLeaving(argument: _protogen_NotifyPredecessorLeavingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifyPredecessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  NotifyPredecessorLeaving(argument: _protogen_NotifyPredecessorLeavingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_NotifyPredecessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  NotifyPredecessorLeaving(argument: _protogen_NotifyPredecessorLeavingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifyPredecessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  NotifyPredecessorLeaving(argument: _protogen_NotifyPredecessorLeavingRequest, callback: grpc.requestCallback<_protogen_NotifyPredecessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  /**
   * A leaving node calls its predecessor, its successor, and every node in its successor list.
   */
  notifyPredecessorLeaving(argument: _protogen_NotifyPredecessorLeavingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifyPredecessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  notifyPredecessorLeaving(argument: _protogen_NotifyPredecessorLeavingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_NotifyPredecessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  notifyPredecessorLeaving(argument: _protogen_NotifyPredecessorLeavingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifyPredecessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  notifyPredecessorLeaving(argument: _protogen_NotifyPredecessorLeavingRequest, callback: grpc.requestCallback<_protogen_NotifyPredecessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  
  NotifySuccessorLeaving(argument: _protogen_NotifySuccessorLeavingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifySuccessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  NotifySuccessorLeaving(argument: _protogen_NotifySuccessorLeavingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_NotifySuccessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  NotifySuccessorLeaving(argument: _protogen_NotifySuccessorLeavingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifySuccessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  NotifySuccessorLeaving(argument: _protogen_NotifySuccessorLeavingRequest, callback: grpc.requestCallback<_protogen_NotifySuccessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  notifySuccessorLeaving(argument: _protogen_NotifySuccessorLeavingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifySuccessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  notifySuccessorLeaving(argument: _protogen_NotifySuccessorLeavingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_NotifySuccessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  notifySuccessorLeaving(argument: _protogen_NotifySuccessorLeavingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_NotifySuccessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  notifySuccessorLeaving(argument: _protogen_NotifySuccessorLeavingRequest, callback: grpc.requestCallback<_protogen_NotifySuccessorLeavingResponse__Output>): grpc.ClientUnaryCall;
  
  Ping(argument: _protogen_PingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_PingResponse__Output>): grpc.ClientUnaryCall;
  Ping(argument: _protogen_PingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_PingResponse__Output>): grpc.ClientUnaryCall;
  Ping(argument: _protogen_PingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_PingResponse__Output>): grpc.ClientUnaryCall;
  Ping(argument: _protogen_PingRequest, callback: grpc.requestCallback<_protogen_PingResponse__Output>): grpc.ClientUnaryCall;
  ping(argument: _protogen_PingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_PingResponse__Output>): grpc.ClientUnaryCall;
  ping(argument: _protogen_PingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_PingResponse__Output>): grpc.ClientUnaryCall;
  ping(argument: _protogen_PingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_PingResponse__Output>): grpc.ClientUnaryCall;
  ping(argument: _protogen_PingRequest, callback: grpc.requestCallback<_protogen_PingResponse__Output>): grpc.ClientUnaryCall;
  
  Set(argument: _protogen_SetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_SetResponse__Output>): grpc.ClientUnaryCall;
  Set(argument: _protogen_SetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_SetResponse__Output>): grpc.ClientUnaryCall;
  Set(argument: _protogen_SetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_SetResponse__Output>): grpc.ClientUnaryCall;
  Set(argument: _protogen_SetRequest, callback: grpc.requestCallback<_protogen_SetResponse__Output>): grpc.ClientUnaryCall;
  set(argument: _protogen_SetRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_SetResponse__Output>): grpc.ClientUnaryCall;
  set(argument: _protogen_SetRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_SetResponse__Output>): grpc.ClientUnaryCall;
  set(argument: _protogen_SetRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_SetResponse__Output>): grpc.ClientUnaryCall;
  set(argument: _protogen_SetRequest, callback: grpc.requestCallback<_protogen_SetResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Replicas of keys that the callee does not own. The key is the key's id in lower-case hex without leading zeros;
   * padded ids are accepted too. DeleteReplica also accepts the key's name, which is what Torus sends.
   */
  SetReplica(argument: _protogen_SetReplicaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_SetReplicaResponse__Output>): grpc.ClientUnaryCall;
  SetReplica(argument: _protogen_SetReplicaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_SetReplicaResponse__Output>): grpc.ClientUnaryCall;
  SetReplica(argument: _protogen_SetReplicaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_SetReplicaResponse__Output>): grpc.ClientUnaryCall;
  SetReplica(argument: _protogen_SetReplicaRequest, callback: grpc.requestCallback<_protogen_SetReplicaResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Replicas of keys that the callee does not own. The key is the key's id in lower-case hex without leading zeros;
   * padded ids are accepted too. DeleteReplica also accepts the key's name, which is what Torus sends.
   */
  setReplica(argument: _protogen_SetReplicaRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_SetReplicaResponse__Output>): grpc.ClientUnaryCall;
  setReplica(argument: _protogen_SetReplicaRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_SetReplicaResponse__Output>): grpc.ClientUnaryCall;
  setReplica(argument: _protogen_SetReplicaRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_SetReplicaResponse__Output>): grpc.ClientUnaryCall;
  setReplica(argument: _protogen_SetReplicaRequest, callback: grpc.requestCallback<_protogen_SetReplicaResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The callee's keys in (start_id, end_id], as many as fit in one message; the rest follow by BulkStore once the
   * caller has joined. Equal start and end mean the whole ring.
   */
  TransferKeys(argument: _protogen_TransferKeysRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_TransferKeysResponse__Output>): grpc.ClientUnaryCall;
  TransferKeys(argument: _protogen_TransferKeysRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_TransferKeysResponse__Output>): grpc.ClientUnaryCall;
  TransferKeys(argument: _protogen_TransferKeysRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_TransferKeysResponse__Output>): grpc.ClientUnaryCall;
  TransferKeys(argument: _protogen_TransferKeysRequest, callback: grpc.requestCallback<_protogen_TransferKeysResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The callee's keys in (start_id, end_id], as many as fit in one message; the rest follow by BulkStore once the
   * caller has joined. Equal start and end mean the whole ring.
   */
  transferKeys(argument: _protogen_TransferKeysRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_TransferKeysResponse__Output>): grpc.ClientUnaryCall;
  transferKeys(argument: _protogen_TransferKeysRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_protogen_TransferKeysResponse__Output>): grpc.ClientUnaryCall;
  transferKeys(argument: _protogen_TransferKeysRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_protogen_TransferKeysResponse__Output>): grpc.ClientUnaryCall;
  transferKeys(argument: _protogen_TransferKeysRequest, callback: grpc.requestCallback<_protogen_TransferKeysResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface ChordServiceHandlers extends grpc.UntypedServiceImplementation {
  /**
   * The keys of a node that leaves, by their ids in hex.
   */
  BulkStore: grpc.handleUnaryCall<_protogen_BulkStoreRequest__Output, _protogen_BulkStoreResponse>;
  
  /**
   * The callee's closest known predecessor of an id.
   */
  ClosestPrecedingFinger: grpc.handleUnaryCall<_protogen_ClosestPrecedingFingerRequest__Output, _protogen_ClosestPrecedingFingerResponse>;
  
  Delete: grpc.handleUnaryCall<_protogen_DeleteRequest__Output, _protogen_DeleteResponse>;
  
  DeleteReplica: grpc.handleUnaryCall<_protogen_DeleteReplicaRequest__Output, _protogen_DeleteReplicaResponse>;
  
  /**
   * Acknowledges a transfer, and counts the keys that TransferKeys returned and that were not written since. A lab node
   * serves them until the caller has become its predecessor, and then drops them.
   */
  DeleteTransferredKeys: grpc.handleUnaryCall<_protogen_DeleteTransferredKeysRequest__Output, _protogen_DeleteTransferredKeysResponse>;
  
  /**
   * The owner of an id. For the very id of a node it is the node after it: a node that comes back asks for its own.
   */
  FindSuccessor: grpc.handleUnaryCall<_protogen_FindSuccessorRequest__Output, _protogen_FindSuccessorResponse>;
  
  FindSuccessorWithPath: grpc.handleUnaryCall<_protogen_FindSuccessorWithPathRequest__Output, _protogen_FindSuccessorWithPathResponse>;
  
  Get: grpc.handleUnaryCall<_protogen_GetRequest__Output, _protogen_GetResponse>;
  
  GetFingerTable: grpc.handleUnaryCall<_protogen_GetFingerTableRequest__Output, _protogen_GetFingerTableResponse>;
  
  GetNodeInfo: grpc.handleUnaryCall<_protogen_GetNodeInfoRequest__Output, _protogen_GetNodeInfoResponse>;
  
  GetPredecessor: grpc.handleUnaryCall<_protogen_GetPredecessorRequest__Output, _protogen_GetPredecessorResponse>;
  
  GetReplica: grpc.handleUnaryCall<_protogen_GetReplicaRequest__Output, _protogen_GetReplicaResponse>;
  
  GetSuccessorList: grpc.handleUnaryCall<_protogen_GetSuccessorListRequest__Output, _protogen_GetSuccessorListResponse>;
  
  /**
   * The owner of a key, and the nodes that handled the lookup.
   */
  LookupPath: grpc.handleUnaryCall<_protogen_LookupPathRequest__Output, _protogen_LookupPathResponse>;
  
  /**
   * "I may be your predecessor."
   */
  Notify: grpc.handleUnaryCall<_protogen_NotifyRequest__Output, _protogen_NotifyResponse>;
  
  NotifyNodeLeaving: grpc.handleUnaryCall<_protogen_NotifyNodeLeavingRequest__Output, _protogen_NotifyNodeLeavingResponse>;
  
  /**
   * A leaving node calls its predecessor, its successor, and every node in its successor list.
   */
  NotifyPredecessorLeaving: grpc.handleUnaryCall<_protogen_NotifyPredecessorLeavingRequest__Output, _protogen_NotifyPredecessorLeavingResponse>;
  
  NotifySuccessorLeaving: grpc.handleUnaryCall<_protogen_NotifySuccessorLeavingRequest__Output, _protogen_NotifySuccessorLeavingResponse>;
  
  Ping: grpc.handleUnaryCall<_protogen_PingRequest__Output, _protogen_PingResponse>;
  
  Set: grpc.handleUnaryCall<_protogen_SetRequest__Output, _protogen_SetResponse>;
  
  /**
   * Replicas of keys that the callee does not own. The key is the key's id in lower-case hex without leading zeros;
   * padded ids are accepted too. DeleteReplica also accepts the key's name, which is what Torus sends.
   */
  SetReplica: grpc.handleUnaryCall<_protogen_SetReplicaRequest__Output, _protogen_SetReplicaResponse>;
  
  /**
   * The callee's keys in (start_id, end_id], as many as fit in one message; the rest follow by BulkStore once the
   * caller has joined. Equal start and end mean the whole ring.
   */
  TransferKeys: grpc.handleUnaryCall<_protogen_TransferKeysRequest__Output, _protogen_TransferKeysResponse>;
  
}

export interface ChordServiceDefinition extends grpc.ServiceDefinition {
  BulkStore: MethodDefinition<_protogen_BulkStoreRequest, _protogen_BulkStoreResponse, _protogen_BulkStoreRequest__Output, _protogen_BulkStoreResponse__Output>
  ClosestPrecedingFinger: MethodDefinition<_protogen_ClosestPrecedingFingerRequest, _protogen_ClosestPrecedingFingerResponse, _protogen_ClosestPrecedingFingerRequest__Output, _protogen_ClosestPrecedingFingerResponse__Output>
  Delete: MethodDefinition<_protogen_DeleteRequest, _protogen_DeleteResponse, _protogen_DeleteRequest__Output, _protogen_DeleteResponse__Output>
  DeleteReplica: MethodDefinition<_protogen_DeleteReplicaRequest, _protogen_DeleteReplicaResponse, _protogen_DeleteReplicaRequest__Output, _protogen_DeleteReplicaResponse__Output>
  DeleteTransferredKeys: MethodDefinition<_protogen_DeleteTransferredKeysRequest, _protogen_DeleteTransferredKeysResponse, _protogen_DeleteTransferredKeysRequest__Output, _protogen_DeleteTransferredKeysResponse__Output>
  FindSuccessor: MethodDefinition<_protogen_FindSuccessorRequest, _protogen_FindSuccessorResponse, _protogen_FindSuccessorRequest__Output, _protogen_FindSuccessorResponse__Output>
  FindSuccessorWithPath: MethodDefinition<_protogen_FindSuccessorWithPathRequest, _protogen_FindSuccessorWithPathResponse, _protogen_FindSuccessorWithPathRequest__Output, _protogen_FindSuccessorWithPathResponse__Output>
  Get: MethodDefinition<_protogen_GetRequest, _protogen_GetResponse, _protogen_GetRequest__Output, _protogen_GetResponse__Output>
  GetFingerTable: MethodDefinition<_protogen_GetFingerTableRequest, _protogen_GetFingerTableResponse, _protogen_GetFingerTableRequest__Output, _protogen_GetFingerTableResponse__Output>
  GetNodeInfo: MethodDefinition<_protogen_GetNodeInfoRequest, _protogen_GetNodeInfoResponse, _protogen_GetNodeInfoRequest__Output, _protogen_GetNodeInfoResponse__Output>
  GetPredecessor: MethodDefinition<_protogen_GetPredecessorRequest, _protogen_GetPredecessorResponse, _protogen_GetPredecessorRequest__Output, _protogen_GetPredecessorResponse__Output>
  GetReplica: MethodDefinition<_protogen_GetReplicaRequest, _protogen_GetReplicaResponse, _protogen_GetReplicaRequest__Output, _protogen_GetReplicaResponse__Output>
  GetSuccessorList: MethodDefinition<_protogen_GetSuccessorListRequest, _protogen_GetSuccessorListResponse, _protogen_GetSuccessorListRequest__Output, _protogen_GetSuccessorListResponse__Output>
  LookupPath: MethodDefinition<_protogen_LookupPathRequest, _protogen_LookupPathResponse, _protogen_LookupPathRequest__Output, _protogen_LookupPathResponse__Output>
  Notify: MethodDefinition<_protogen_NotifyRequest, _protogen_NotifyResponse, _protogen_NotifyRequest__Output, _protogen_NotifyResponse__Output>
  NotifyNodeLeaving: MethodDefinition<_protogen_NotifyNodeLeavingRequest, _protogen_NotifyNodeLeavingResponse, _protogen_NotifyNodeLeavingRequest__Output, _protogen_NotifyNodeLeavingResponse__Output>
  NotifyPredecessorLeaving: MethodDefinition<_protogen_NotifyPredecessorLeavingRequest, _protogen_NotifyPredecessorLeavingResponse, _protogen_NotifyPredecessorLeavingRequest__Output, _protogen_NotifyPredecessorLeavingResponse__Output>
  NotifySuccessorLeaving: MethodDefinition<_protogen_NotifySuccessorLeavingRequest, _protogen_NotifySuccessorLeavingResponse, _protogen_NotifySuccessorLeavingRequest__Output, _protogen_NotifySuccessorLeavingResponse__Output>
  Ping: MethodDefinition<_protogen_PingRequest, _protogen_PingResponse, _protogen_PingRequest__Output, _protogen_PingResponse__Output>
  Set: MethodDefinition<_protogen_SetRequest, _protogen_SetResponse, _protogen_SetRequest__Output, _protogen_SetResponse__Output>
  SetReplica: MethodDefinition<_protogen_SetReplicaRequest, _protogen_SetReplicaResponse, _protogen_SetReplicaRequest__Output, _protogen_SetReplicaResponse__Output>
  TransferKeys: MethodDefinition<_protogen_TransferKeysRequest, _protogen_TransferKeysResponse, _protogen_TransferKeysRequest__Output, _protogen_TransferKeysResponse__Output>
}
