import { type Field, isMissing, refuse, type Shape } from './shape'

/**
 * Generates the codec of a message from source text, one line per field. V8 learns object shapes per function, and a
 * generic loop, which sees every shape, was measured to be ten times slower.
 */
export function messageCodec(fields: Record<string, Field<unknown>>, kind?: string): Shape<object> {
  const list = Object.values(fields)
  const named = Object.keys(fields).map((name, i) => ({ name, i, field: list[i] as Field<unknown> }))
  const lines = (line: (one: (typeof named)[number]) => string): string => named.map(line).join('\n')
  const cases = ({ i, field }: (typeof named)[number], type: number): string =>
    `case ${(field.number << 3) | type}: value${i} = field${i}.take(reader, value${i}, ${type}); break`
  const text = `'use strict'
    ${lines(({ i }) => `const field${i} = list[${i}]`)}
    return {
      write(writer, value) {
        ${lines(({ name, i }) => `field${i}.put(writer, value.${name})`)}
      },
      read(reader, end) {
        ${lines(({ i, field }) => `let value${i} = ${Array.isArray(field.blank) ? '[]' : `field${i}.blank`}`)}
        while (reader.position < end) {
          const tag = reader.uint32()
          switch (tag) {
            ${lines((one) => one.field.wireTypes.map((type) => cases(one, type)).join('\n'))}
            default: reader.skip(tag & 7)
          }
        }
        ${lines(({ name, i, field }) => (field.required ? `if (isMissing(value${i})) refuse('${name}')` : ''))}
        return { ${kind === undefined ? '' : `kind: '${kind}',`} ${lines(({ name, i }) => `${name}: value${i},`)} }
      }
    }`
  return new Function('list', 'isMissing', 'refuse', text)(list, isMissing, refuse) as Shape<object>
}
