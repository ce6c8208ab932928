/** Finds Python's statements in code that may be unfinished, which the editor's parser would misread. Pure. */

/** A string, a comment, a bracket, a continued line, a line break, or other code. */
const TOKEN =
  /("""|''')(?:\\[^]|[^\\])*?(?:\1|$)|(["'])(?:\\[^]|[^\\\n])*?(?:\2|(?=\n)|$)|#.*|\\\n|\n|[^\s"'#\\()[\]{}]+|\S/g

/** A bracket that was left open must not swallow the functions after it. */
const DEFINITION = /(?:async def|def|class) /y

export interface Statement {
  /** Where its first token begins, and its last one ends. */
  readonly from: number
  to: number
  /** The white space at the start of its first line. */
  readonly indent: string
  /** The number of brackets that it leaves open. */
  depth: number
  endsWithColon: boolean
  /** Whether it ends inside a string in triple quotes. */
  isInString: boolean
}

/** The logical lines of `code`, without comments. */
export function statementsOf(code: string): Statement[] {
  const statements: Statement[] = []
  let current: Statement | undefined
  for (const { 0: token, 1: quotes, index } of code.matchAll(TOKEN)) {
    if (token === '\n') {
      DEFINITION.lastIndex = index + 1
      if (current?.depth === 0 || DEFINITION.test(code)) current = undefined
    } else if (!token.startsWith('#')) {
      if (current === undefined) {
        const indent = code.slice(code.lastIndexOf('\n', index) + 1, index)
        current = { from: index, to: index, indent, depth: 0, endsWithColon: false, isInString: false }
        statements.push(current)
      }
      current.to = index + token.length
      current.endsWithColon = token.endsWith(':') && !/^["']/.test(token)
      current.isInString = quotes !== undefined && !token.slice(quotes.length).endsWith(quotes)
      current.depth = Math.max(0, current.depth + Number('([{'.includes(token)) - Number(')]}'.includes(token)))
    }
  }
  return statements
}
