/**
 * The gRPC reflection services. The package that implements them has its own copy of grpc-js, which takes 13 MB in each
 * thread with a node, so it is loaded on first use.
 */
import type { ServerDuplexStream, ServiceDefinition, UntypedServiceImplementation } from '@grpc/grpc-js'
import { asIs } from '../wire/protos'
import { statusObject } from '../wire/status'

const VERSIONS = ['v1', 'v1alpha']
const BYTES = { requestSerialize: asIs, requestDeserialize: asIs, responseSerialize: asIs, responseDeserialize: asIs }

/** One service for each version of the reflection protocol. */
export function reflectionServices(): [ServiceDefinition, UntypedServiceImplementation][] {
  return VERSIONS.map((version) => {
    const path = `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`
    const answer = (call: ServerDuplexStream<Buffer, Buffer>): void => {
      import('./reflected')
        .then(({ reflect }) => reflect(path, call))
        .catch((cause: unknown) => call.emit('error', statusObject(cause)))
    }
    const definition = { ServerReflectionInfo: { path, requestStream: true, responseStream: true, ...BYTES } }
    return [definition, { ServerReflectionInfo: answer }]
  })
}
