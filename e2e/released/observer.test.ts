/**
 * The type checker fails here when a released JSON field or string value is renamed or removed. It names the field and the
 * release that added it.
 */
import { expectTypeOf, test } from 'vitest'
import type { JsonField } from './json-fields'
import type { AddedIn } from './released-json-fields'

type Missing<Current> = {
  [Version in keyof AddedIn]: `${Exclude<AddedIn[Version], Current>}, added in ${Version}`
}[keyof AddedIn]

/** The constraint makes the type checker print the missing fields. */
type None<Fields extends never> = Fields

test('the released JSON fields are still there', () => {
  expectTypeOf<None<Missing<JsonField>>>().toBeNever()
})

test('a removed JSON field is reported with the release that added it', () => {
  type Reported = Missing<Exclude<JsonField, 'batch.atMs' | 'batch.hasReplicaChanges'>>
  expectTypeOf<Reported>().toEqualTypeOf<'batch.atMs, added in 0.2.0' | 'batch.hasReplicaChanges, added in 0.7.3'>()
})
