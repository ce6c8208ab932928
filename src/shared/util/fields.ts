/** JSON objects that several writers change field by field. */

export type Fields = Record<string, unknown>

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** The fields of `after` that differ from `before`, at any depth. A field that was removed is undefined. */
export function changedFields(before: object, after: object): Fields {
  const changes = Object.keys({ ...before, ...after }).flatMap((name) => {
    const [was, is] = [(before as Fields)[name], (after as Fields)[name]]
    if (JSON.stringify(was) === JSON.stringify(is)) return []
    return [[name, isFields(was) && isFields(is) ? changedFields(was, is) : is]]
  })
  return Object.fromEntries(changes)
}

/** `fields` with `changes` applied, at any depth. */
export function withChanges(fields: object, changes: object): Fields {
  const changed = Object.entries(changes).map(([name, is]) => {
    const was = (fields as Fields)[name]
    return [name, isFields(was) && isFields(is) ? withChanges(was, is) : is]
  })
  return { ...fields, ...Object.fromEntries(changed) }
}
