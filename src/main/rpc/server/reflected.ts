/** Implements gRPC reflection with the reflection package. `reflection.ts` loads this file on first use. */
import { ReflectionService } from '@grpc/reflection'
import type { MethodDefinition, Server, ServerDuplexStream } from '@grpc/grpc-js'
import type { PackageDefinition } from '@grpc/proto-loader'
import descriptor from 'protobufjs/ext/descriptor'
import type { IDescriptorProto, IFileDescriptorProto } from 'protobufjs/ext/descriptor'
import { protos } from '../wire/protos'
import { statusObject } from '../wire/status'

type Added = Parameters<Server['addService']>
type Method = MethodDefinition<object, object>

/** The part of a call that the package uses. */
interface Call {
  on(event: string, listener: (message?: object) => void): void
  write(answer: object): void
  end(): void
}

/** The package's handlers, by method path. */
const answers = new Map<string, { method: Method; answer: (call: Call) => void }>()

/** The package rereads its .proto files for each server that it is added to, so a stub collects its handlers once. */
function load(): void {
  const addService = (...[service, implementation]: Added): void => {
    for (const [name, method] of Object.entries(service))
      answers.set(method.path, {
        method: method as Method,
        answer: implementation[name] as (call: Call) => void
      })
  }
  new ReflectionService(repaired(protos())).addToServer({ addService } as unknown as Server)
}

/** Serves a reflection call to the method at `path`. */
export function reflect(path: string, call: ServerDuplexStream<Buffer, Buffer>): void {
  if (answers.size === 0) load()
  const { method, answer } = answers.get(path)!
  const read = (bytes: Buffer, listener: (message: object) => void): void => {
    try {
      listener(method.requestDeserialize(bytes))
    } catch (cause) {
      call.emit('error', statusObject(cause))
    }
  }
  answer({
    on: (event, listener) => call.on(event, event === 'data' ? (bytes: Buffer) => read(bytes, listener) : listener),
    write: (message) => call.write(method.responseSerialize(message)),
    end: () => call.end()
  })
}

/**
 * Repairs two deviations of protobufjs from protobuf, for which Go clients reject the whole file: a map's entry message
 * lacks its suffix (`Statuses`, not `StatusesEntry`), and the end of a reserved range is inclusive instead of
 * exclusive.
 */
function repaired(definition: PackageDefinition): PackageDefinition {
  const files = new Map<Buffer, Buffer>()
  const entries = Object.entries(definition).map(([name, one]) => {
    if (!('fileDescriptorProtos' in one)) return [name, one] as const
    const fileDescriptorProtos = (one.fileDescriptorProtos as Buffer[]).map((bytes) => {
      const known = files.get(bytes) ?? repair(bytes)
      files.set(bytes, known)
      return known
    })
    return [name, { ...one, fileDescriptorProtos }] as const
  })
  return Object.fromEntries(entries) as PackageDefinition
}

function repair(bytes: Buffer): Buffer {
  const file = descriptor.FileDescriptorProto.decode(bytes) as IFileDescriptorProto
  for (const message of file.messageType ?? []) repairMessage(message)
  return Buffer.from(descriptor.FileDescriptorProto.encode(file).finish())
}

function repairMessage(message: IDescriptorProto): void {
  for (const range of message.reservedRange ?? []) if (range.end !== undefined) range.end++
  for (const nested of message.nestedType ?? []) {
    repairMessage(nested)
    const { name } = nested
    if (nested.options?.mapEntry !== true || name === undefined || name.endsWith('Entry')) continue
    nested.name = `${name}Entry`
    for (const field of message.field ?? [])
      if (field.typeName === name || field.typeName?.endsWith(`.${name}`) === true) field.typeName += 'Entry'
  }
}
