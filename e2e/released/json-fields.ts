/**
 * The observer service carries JSON whose shape is defined only by TypeScript types, and Raft and the manifest write their state
 * to disk the same way. `JsonField` lists every field and string value of these types.
 */
import type { PersistentState } from '../../src/main/chord/services/raft/state'
import type { ManifestData } from '../../src/main/host/protocol/manifest-data'
import type { ProcessOps } from '../../src/main/cluster/observer/commands'
import type { HostBatch } from '../../src/main/host/protocol/batch'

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

export type JsonField =
  | Fields<HostBatch, 'batch'>
  | Fields<ProcessOps, 'op'>
  | Fields<PersistentState, 'raft'>
  | Fields<ManifestData, 'manifest'>
