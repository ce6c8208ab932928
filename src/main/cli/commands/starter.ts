/// <reference types="vite/client" />
/** `starter`: writes the skeleton of a student's node. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { EXIT } from '../../startup/exit-codes'
import { defineCommand, OptionError } from '../../startup/options'
import { writeNamed } from '../../util/write-whole'
import { printLine } from '../terminal'

const TEXTS = import.meta.glob<string>('../../../../resources/starters/node.*', {
  query: '?raw',
  import: 'default',
  eager: true
})
const STARTERS = new Map([
  ['python', { name: 'node.py', command: `${process.platform === 'win32' ? 'py' : 'python3'} node.py` }],
  ['javascript', { name: 'node.mjs', command: 'node node.mjs' }],
  ['go', { name: 'node.go', command: 'go run node.go' }]
])
const LANGUAGES = [...STARTERS.keys()]

export const starterCommand = defineCommand({
  arguments: { '<LANGUAGE>': LANGUAGES.join(', '), '[DIR]': 'the folder to write to (default: the current one)' },
  completions: LANGUAGES,
  options: {},
  notes: 'docs/reference/program-protocol.md describes the messages and the levels.',
  strict: true,
  run(_values, language = '', folder = '.') {
    const starter = STARTERS.get(language)
    if (starter === undefined) throw new OptionError(`unknown language: ${language} (use ${LANGUAGES.join(', ')})`)
    const file = join(folder, starter.name)
    if (existsSync(file)) throw new OptionError(`file exists, and was not changed: ${file}`)
    writeNamed(file, TEXTS[`../../../../resources/starters/${starter.name}`] as string, { makesFolder: true })
    printLine(`Wrote ${file}. Fill in its handlers, and check it from its folder with:`)
    printLine(`  torus-lab levels --program "${starter.command}"`)
    return EXIT.done
  }
})
