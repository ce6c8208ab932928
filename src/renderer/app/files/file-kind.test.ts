import { readFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { fileKind, nestedValue } from './file-kind'

it.each([
  ['resources/lessons', 'lesson'],
  ['resources/scenarios', 'scenario']
])('recognizes every file in %s as a %s, whatever its name', (folder, kind) => {
  const kinds = readdirSync(folder).map((name) => fileKind('download', readFileSync(join(folder, name), 'utf8')))
  expect(new Set(kinds)).toEqual(new Set([kind]))
})

it.each([
  ['KEYS.CSV', 'key,value\nsteps,1', 'keys'],
  ['keys.txt', 'a\t1', 'keys'],
  ['keys.xlsx', 'PK', 'keys'],
  ['keys.json', '\ufeff{"steps": "4", "frames": "{\\"steps\\": []}"}', 'keys'],
  ['keys.json', '[{"key": "a", "value": "1", "steps": []}]', 'keys'],
  ['users.json', '{"ada": {"born": 1815}}', 'keys'],
  ['users', '{"clock": ["rate"], "format": "long"}', 'keys'],
  ['edited.json', '{"exportedAt": "2026-01-31T14:25:01Z", "lab": {', 'snapshot'],
  ['broken.jsonc', '{"ring": {"nodes": 3}', 'scenario'],
  ['copy', '{"format":"torus-lab-snapshot","version":1,"steps":[', 'snapshot'],
  ['ring.torus (1).json', '', 'snapshot'],
  ['sorted.json', '{"clock": {"rate": 1}', 'snapshot'],
  ['broken.jsonc', '// My scenario\n{', 'scenario'],
  ['node (1).py', '{"steps": []}', 'program'],
  ['node.py.txt', 'import json', 'program'],
  ['photo.png', '\ufffdPNG', 'unknown']
])('takes %s with the text %j for: %s', (name, text, kind) => {
  expect(fileKind(name, text)).toBe(kind)
})

it.each([
  ['{"a": "1", "b": {"c": []}}', { quotedKey: '"b"', type: 'an object' }],
  ['{"say \\"hi\\"\\\\" :\r\n [1]}', { quotedKey: '"say \\"hi\\"\\\\"', type: 'a list' }],
  ['{"a": "{\\"b\\": {}}", "c": ": ["}', null],
  ['[{"key": "a", "value": "1", "tags": []}]', null],
  ['a,"b":{', null]
])('finds the first nested value of %j', (text, found) => {
  expect(nestedValue(text)).toEqual(found)
})
