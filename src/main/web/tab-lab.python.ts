/** tab-lab.ts for the editor's page: the lab of `--program`, whose program is the code that the page sends. */
import type { Reply } from '../../shared/api/contract'
import type { LevelResult } from '../../shared/programs/level-result'
import type { EditorCommands, LevelOutput } from '../../shared/api/worker-messages'
import { dispatch } from '../api/dispatch'
import { threadedReader } from '../lab/import/reader'
import { programLab } from '../programs/program-lab'
import { Code, currentCode, type LoggedStep, replaceCode } from '../programs/python/code'
import { loadPython } from '../programs/python/interpreter'
import type * as Plain from './tab-lab.ts'

type Handlers = {
  [C in keyof EditorCommands]: (request: EditorCommands[C]['request']) => Promise<EditorCommands[C]['response']>
}

export const tabLab: typeof Plain.tabLab = ({ script, python: files }) => {
  if (files === undefined) throw new Error('the page carries no Python')
  const python = loadPython(files)
  replaceCode(new Code(python, ''))
  const lab = programLab({ command: 'node.py', folder: '', reader: threadedReader(URL.createObjectURL(script)) })
  /** The steps of each level that the current code has failed. */
  let failed = new Map<number, ReadonlyMap<number, LoggedStep>>()
  let outputs = new Map<number, LevelOutput>()

  async function runLevel(request: unknown): Promise<Reply> {
    const [code, logs, printed] = [currentCode(), failed, outputs]
    const reply = await dispatch(lab, 'level.run', request)
    const result = reply.ok ? (reply.value as LevelResult) : null
    if (result?.outcome === 'failed') logs.set(result.level, code.steps)
    if (result !== null) printed.set(result.level, code.output.take())
    return reply
  }

  const editor: Handlers = {
    'editor.load': async ({ source }) => {
      replaceCode(new Code(python, source))
      failed = new Map()
      outputs = new Map()
      return null
    },
    'editor.prepare': () =>
      currentCode()
        .interpreter('live')
        .started.then(() => null),
    'editor.lines': async ({ level, step }) => currentCode().linesOf(failed.get(level) ?? new Map(), step),
    'editor.portability': () => currentCode().portability(),
    'editor.output': async ({ level }) => outputs.get(level) ?? null
  }

  async function call(command: string, request: unknown): Promise<Reply> {
    if (command === 'level.run') return runLevel(request)
    if (!Object.hasOwn(editor, command)) return dispatch(lab, command, request)
    return { ok: true, value: (await editor[command as keyof Handlers](request as never)) as never }
  }

  // The page starts the ring when it has sent the code.
  return { lab, call, firstRing: { count: 0, sampleKeys: 0 } }
}
