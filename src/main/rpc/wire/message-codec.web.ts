/** message-codec.ts for the web page, whose content security policy forbids generated code. */
import type * as Generated from './message-codec'
import { isMissing, refuse } from './shape'

export const messageCodec: typeof Generated.messageCodec = (fields, kind) => {
  const named = Object.entries(fields).map(([name, field]) => ({ name, field, isList: Array.isArray(field.blank) }))
  const required = named.filter(({ field }) => field.required)
  const byTag = new Map(
    named.flatMap((one) => one.field.wireTypes.map((type) => [(one.field.number << 3) | type, one]))
  )
  return {
    write(writer, value) {
      for (const { name, field } of named) field.put(writer, (value as Record<string, unknown>)[name])
    },
    read(reader, end) {
      const value: Record<string, unknown> = kind === undefined ? {} : { kind }
      for (const { name, field, isList } of named) value[name] = isList ? [] : field.blank
      while (reader.position < end) {
        const tag = reader.uint32()
        const one = byTag.get(tag)
        if (one === undefined) reader.skip(tag & 7)
        else value[one.name] = one.field.take(reader, value[one.name], tag & 7)
      }
      for (const { name } of required) if (isMissing(value[name])) refuse(name)
      return value
    }
  }
}
