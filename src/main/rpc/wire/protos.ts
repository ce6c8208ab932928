/** The .proto files, loaded once: the services for servers and clients, and the descriptors for reflection. */
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { MethodDefinition, ServiceDefinition } from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import type { PackageDefinition } from '@grpc/proto-loader'
import { protoPath as healthProtoPath } from 'grpc-health-check'

export const LINK_PATH = '/toruslab.Ring/Link'
export const OBSERVER_PATHS = '/toruslab.Observer/'

let loaded: PackageDefinition | undefined

/** Loads the messages of nodes, and those of Torus's nodes, with the options that the generated types were made with. */
export function protos(): PackageDefinition {
  loaded ??= loadSync(
    [
      'ring.proto',
      'storage.proto',
      'replicas.proto',
      'services.proto',
      'observer.proto',
      'torus.proto',
      healthProtoPath
    ],
    {
      longs: Number,
      enums: String,
      defaults: true,
      oneofs: true,
      includeDirs: [protoDir()]
    }
  )
  return loaded
}

/** The services of ours that nodes call. */
export type NodeService = 'Ring' | 'Storage' | 'Replicas' | 'Services'

/** A service of ours whose messages stay bytes: the messages are read where their errors can be answered. */
export function rawService(name: NodeService): ServiceDefinition {
  const service = protos()[`toruslab.${name}`] as ServiceDefinition
  const raw: Record<string, MethodDefinition<Buffer, Buffer>> = {}
  for (const [method, definition] of Object.entries(service)) {
    raw[method] = {
      path: definition.path,
      requestStream: definition.requestStream,
      responseStream: definition.responseStream,
      requestSerialize: asIs,
      requestDeserialize: asIs,
      responseSerialize: asIs,
      responseDeserialize: asIs
    }
  }
  return raw
}

/** The serializer of messages that are bytes already. */
export function asIs(bytes: Buffer): Buffer {
  return bytes
}

/** The folder `proto` lies beside the sources and beside the bundle, some floors up. */
function protoDir(): string {
  let folder = dirname(fileURLToPath(import.meta.url))
  for (;;) {
    const candidate = join(folder, 'proto')
    if (existsSync(join(candidate, 'ring.proto'))) return candidate
    const parent = dirname(folder)
    if (parent === folder) throw new Error(`proto files not found above: ${fileURLToPath(import.meta.url)}`)
    folder = parent
  }
}
