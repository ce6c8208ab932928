/** Loads the .proto files once, for the services of servers and clients and the descriptors of reflection. */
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

/** Loads our definitions and those of Torus, with the same options as the generated types. */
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

/** The services that nodes call on each other. */
export type NodeService = 'Ring' | 'Storage' | 'Replicas' | 'Services'

/** A service with raw bytes as messages, so that the handler can decode them and report decoding errors. */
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

/** The identity serializer, for messages that are already bytes. */
export function asIs(bytes: Buffer): Buffer {
  return bytes
}

/** Finds the `proto` folder, which is some levels above both the sources and the bundle. */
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
