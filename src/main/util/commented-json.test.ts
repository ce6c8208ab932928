import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { ValidationError, MAX_COMMENTED_CHARS, readBySchema, readCommented } from './commented-json'

const schema = z.strictObject({ name: z.string(), steps: z.array(z.strictObject({ at: z.number() })) })

const issuesOf = (text: string): string[] => {
  try {
    readBySchema(schema, text)
    return []
  } catch (cause) {
    if (!(cause instanceof ValidationError)) throw cause
    return cause.issues.map(({ line, column, path, message }) => `${line}:${column} ${path}: ${message}`)
  }
}

describe('JSON with comments', () => {
  it('may have comments and trailing commas', () => {
    const text = '// what it is\n{ "name": "a", /* none yet */ "steps": [{ "at": 1, },], }\n'
    expect(readBySchema(schema, text)).toEqual({ name: 'a', steps: [{ at: 1 }] })
  })

  it('is refused with every issue and its position, in text order', () => {
    const text = '{\n  "nam": "a",\n  "steps": [\n    { "at": "soon" },\n    { "at": 2, "wehn": 3 }\n  ]\n}'
    expect(issuesOf(text)).toEqual([
      '1:1 name: missing: string expected',
      '2:3 nam: unknown field: "nam"',
      '4:7 steps.0.at: Invalid input: expected number, received string: "soon"',
      '5:16 steps.1.wehn: unknown field: "wehn"'
    ])
    expect(() => readBySchema(schema, text)).toThrow(/^line 1, column 1: name: /)
  })

  it('is refused if it is invalid or has a duplicate key', () => {
    expect(issuesOf('{\n  "name": "a"\n  "steps": []\n}')).toEqual(['3:3 : not JSON: comma expected'])
    expect(issuesOf('')).toEqual(['1:1 : not JSON: value expected'])
    expect(issuesOf('{ "name": "a",\n  "name": "b", "steps": [] }')).toEqual([
      '2:3 : duplicate name, first on line 1: "name"'
    ])
  })

  it('is refused if it is too long or nested too deeply', () => {
    expect(() => readCommented('['.repeat(100_000))).toThrow('line 1, column 65: nested too deeply')
    expect(() => readCommented(' '.repeat(MAX_COMMENTED_CHARS + 1))).toThrow('text is too long')
  })

  it('keeps a field named __proto__ a field', () => {
    const { value } = readCommented('{ "__proto__": { "polluted": 1 } }')
    expect(Object.keys(value as object)).toEqual(['__proto__'])
    expect(({} as Record<string, unknown>)['polluted']).toBeUndefined()
  })
})
