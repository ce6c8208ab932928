/// <reference types="vite/client" />
/** `starter`: writes the skeleton of a student's node. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { STARTER_LANGUAGES as LANGUAGES, starterOf } from '../../../shared/programs/starters'
import { EXIT } from '../../startup/exit-codes'
import { defineCommand, OptionError } from '../../startup/options'
import { repairShim } from '../../startup/windows-shim'
import { writeNamed } from '../../util/write-whole'
import { printLine } from '../terminal'

const TEXTS = import.meta.glob<string>('../../../../resources/starters/node.*', {
  query: '?raw',
  import: 'default',
  eager: true
})

export const starterCommand = defineCommand({
  arguments: { '<LANGUAGE>': LANGUAGES.join(', '), '[DIR]': 'the folder to write to (default: the current one)' },
  completions: LANGUAGES,
  options: {},
  notes: 'docs/reference/program-protocol.md describes the messages and the levels.',
  run(_values, language = '', folder = '.') {
    const known = LANGUAGES.find((one) => one === language)
    if (known === undefined) throw new OptionError(`unknown language: ${language} (use ${LANGUAGES.join(', ')})`)
    const isWindows = process.platform === 'win32'
    const [starter, unix] = [starterOf(known, isWindows), starterOf(known, false)]
    const file = join(folder, starter.file)
    if (existsSync(file)) throw new OptionError(`file exists, and was not changed: ${file}`)
    // The file's header shows the commands for Unix.
    const text = (TEXTS[`../../../../resources/starters/${starter.file}`] as string)
      .replaceAll(unix.command, starter.command)
      .replace(unix.build ?? '', starter.build ?? '')
    writeNamed(file, text, { makesFolder: true })
    // From out/main of the package to npm's global folder.
    if (isWindows) repairShim(join(__dirname, '../../../../torus-lab.cmd'))
    printLine(`Wrote ${file}. Fill in its handlers, and check it from its folder with:`)
    if (starter.build !== undefined) printLine(`  ${starter.build}`)
    printLine(`  torus-lab levels --program "${starter.command}"`)
    return EXIT.done
  }
})
