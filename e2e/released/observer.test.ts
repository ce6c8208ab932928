/**
 * The observer service carries JSON whose shape is defined only by TypeScript types, and Raft writes its state to disk the same
 * way. The type checker fails here, and names the field, when a released field or string value is renamed or removed.
 */
import { expectTypeOf, test } from 'vitest'
import type { PersistentState } from '../../src/main/chord/services/raft/state'
import type { ManifestData } from '../../src/main/host/data/manifest'
import type { ProcessOps } from '../../src/main/host/observer/commands'
import type { HostBatch } from '../../src/main/host/protocol'
import type * as Released from './d537b15/json-fields'

/** Every field path of `T`, and `path=value` for each string literal. `Depth` bounds recursive types. */
type Fields<T, Path extends string, Depth extends unknown[] = []> = Depth['length'] extends 6
  ? Path
  : T extends string
    ? Path | (string extends T ? never : `${Path}=${T}`)
    : T extends readonly (infer Item)[]
      ? Fields<Item, Path, Depth>
      : T extends ArrayBufferView | number | boolean | null | undefined
        ? Path
        : | Path
          | {
              [K in keyof T & string]-?: string extends K ? never : Fields<T[K], `${Path}.${K}`, [...Depth, K]>
            }[keyof T & string]

/** The constraint makes the type checker print the missing fields. */
type None<Missing extends never> = Missing

test('the released JSON fields are still there', () => {
  expectTypeOf<None<Exclude<Released.Batch, Fields<HostBatch, 'batch'>>>>().toBeNever()
  expectTypeOf<None<Exclude<Released.Commands, Fields<ProcessOps, 'op'>>>>().toBeNever()
  expectTypeOf<None<Exclude<Released.RaftState, Fields<PersistentState, 'raft'>>>>().toBeNever()
  expectTypeOf<None<Exclude<Released.Manifest, Fields<ManifestData, 'manifest'>>>>().toBeNever()
})
