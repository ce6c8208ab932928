// Original file: proto/observer.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { Answer as _toruslab_Answer, Answer__Output as _toruslab_Answer__Output } from '../toruslab/Answer';
import type { AskRequest as _toruslab_AskRequest, AskRequest__Output as _toruslab_AskRequest__Output } from '../toruslab/AskRequest';
import type { ObserveRequest as _toruslab_ObserveRequest, ObserveRequest__Output as _toruslab_ObserveRequest__Output } from '../toruslab/ObserveRequest';
import type { Told as _toruslab_Told, Told__Output as _toruslab_Told__Output } from '../toruslab/Told';

export interface ObserverClient extends grpc.Client {
  /**
   * Runs one host command, by name.
   */
  Ask(argument: _toruslab_AskRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_toruslab_Answer__Output>): grpc.ClientUnaryCall;
  Ask(argument: _toruslab_AskRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_toruslab_Answer__Output>): grpc.ClientUnaryCall;
  Ask(argument: _toruslab_AskRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_toruslab_Answer__Output>): grpc.ClientUnaryCall;
  Ask(argument: _toruslab_AskRequest, callback: grpc.requestCallback<_toruslab_Answer__Output>): grpc.ClientUnaryCall;
  /**
   * Runs one host command, by name.
   */
  ask(argument: _toruslab_AskRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_toruslab_Answer__Output>): grpc.ClientUnaryCall;
  ask(argument: _toruslab_AskRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_toruslab_Answer__Output>): grpc.ClientUnaryCall;
  ask(argument: _toruslab_AskRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_toruslab_Answer__Output>): grpc.ClientUnaryCall;
  ask(argument: _toruslab_AskRequest, callback: grpc.requestCallback<_toruslab_Answer__Output>): grpc.ClientUnaryCall;
  
  /**
   * Streams batches of events, starting after batch `after`. A slow reader never blocks the node: it gets the batches
   * later, and is told how many it missed.
   */
  Observe(argument: _toruslab_ObserveRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_toruslab_Told__Output>;
  Observe(argument: _toruslab_ObserveRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_toruslab_Told__Output>;
  /**
   * Streams batches of events, starting after batch `after`. A slow reader never blocks the node: it gets the batches
   * later, and is told how many it missed.
   */
  observe(argument: _toruslab_ObserveRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_toruslab_Told__Output>;
  observe(argument: _toruslab_ObserveRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_toruslab_Told__Output>;
  
}

export interface ObserverHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Runs one host command, by name.
   */
  Ask: grpc.handleUnaryCall<_toruslab_AskRequest__Output, _toruslab_Answer>;
  
  /**
   * Streams batches of events, starting after batch `after`. A slow reader never blocks the node: it gets the batches
   * later, and is told how many it missed.
   */
  Observe: grpc.handleServerStreamingCall<_toruslab_ObserveRequest__Output, _toruslab_Told>;
  
}

export interface ObserverDefinition extends grpc.ServiceDefinition {
  Ask: MethodDefinition<_toruslab_AskRequest, _toruslab_Answer, _toruslab_AskRequest__Output, _toruslab_Answer__Output>
  Observe: MethodDefinition<_toruslab_ObserveRequest, _toruslab_Told, _toruslab_ObserveRequest__Output, _toruslab_Told__Output>
}
