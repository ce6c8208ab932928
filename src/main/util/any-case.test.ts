import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { lessonSchema } from '../../shared/formats/lesson'
import { scenarioSchema } from '../../shared/formats/scenario'
import { parseInAnyCase } from './any-case'
import { readBySchema } from './commented-json'

const hex = z.string().regex(/^[0-9a-f]+$/)
const act = z.discriminatedUnion('do', [
  z.strictObject({ do: z.literal('crash'), node: z.union([hex, z.enum(['$owner'])]) }),
  z.strictObject({ do: z.literal('put'), key: z.string(), check: z.enum(['I1']) })
])

test('enum values, discriminators and hex ids are read in either case, and free text is left alone', () => {
  const given = [
    { do: 'CRASH', node: '4F2a' },
    { do: 'Crash', node: '$OWNER' },
    { do: 'PUT', key: 'CRASH', check: 'i1' }
  ]
  expect(parseInAnyCase(z.array(act), given).data).toEqual([
    { do: 'crash', node: '4f2a' },
    { do: 'crash', node: '$owner' },
    { do: 'put', key: 'CRASH', check: 'I1' }
  ])
})

test('a value that is wrong in any case is reported as it was written', () => {
  expect(() => readBySchema(z.object({ act, id: hex }), '{"act": {"do": "CRASH", "node": "F"}, "id": "XY"}')).toThrow(
    /id: .*"XY"$/
  )
})

/** The values of these fields are enum values or hex ids wherever they occur. */
const CASELESS = /("(?:do|kind|of|for|ring|preset|figure|consistency|writes|decision|clock)":\s*)("[a-z-]+")/g

test.each([
  ['resources/lessons', lessonSchema],
  ['resources/levels', scenarioSchema],
  ['resources/scenarios', scenarioSchema]
] as [string, z.ZodType][])('each file of %s means the same with its enum values in upper case', (folder, schema) => {
  const texts = readdirSync(folder)
    .filter((name) => name.endsWith('.jsonc'))
    .map((name) => readFileSync(join(folder, name), 'utf8'))
  expect(texts.join('')).toMatch(CASELESS)
  for (const text of texts) {
    const upper = text.replace(CASELESS, (_, name: string, value: string) => name + value.toUpperCase())
    expect(readBySchema(schema, upper)).toEqual(readBySchema(schema, text))
  }
})
