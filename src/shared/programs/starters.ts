/** The starters for students' programs, and the commands that run them on each system. */

export const STARTER_LANGUAGES = ['python', 'javascript', 'go'] as const
export type StarterLanguage = (typeof STARTER_LANGUAGES)[number]

export interface Starter {
  readonly file: string
  /** Runs before `command`, after each change. */
  readonly build?: string
  readonly command: string
}

export function starterOf(language: StarterLanguage, isWindows: boolean): Starter {
  if (language === 'python') return { file: 'node.py', command: `${isWindows ? 'py' : 'python3'} node.py` }
  if (language === 'javascript') return { file: 'node.mjs', command: 'node node.mjs' }
  // On Windows, a node.exe in the current folder would start in place of Node.js.
  const [binary, command] = isWindows ? ['chord.exe', '.\\chord.exe'] : ['node', './node']
  return { file: 'node.go', build: `go build -o ${binary} node.go`, command }
}
