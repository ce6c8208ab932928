import { PassThrough } from 'node:stream'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { coloured, guardTerminal, hasColours, oneLine, ProgressLine, remark, table, visible } from './terminal'

describe('for people', () => {
  test('tables fit their content, and show untrusted text on one line', () => {
    expect(
      table(
        ['name', 'n'],
        [
          ['a\u001b[2J', 5],
          ['bc', 10]
        ]
      )
    ).toEqual(['name         n', 'a\\u001b[2J   5', 'bc          10'])
    expect(oneLine('a\nb\u202e')).toBe('a\\u000ab\\u202e')
  })

  test('colours are for terminals without NO_COLOR', () => {
    const terminal = Object.assign(process.stdout, {})
    const on = { isTTY: true } as typeof terminal
    expect(hasColours(on, {})).toBe(true)
    expect(hasColours(on, { NO_COLOR: '1' })).toBe(false)
    expect(hasColours(on, { TERM: 'dumb' })).toBe(false)
    expect(hasColours({ isTTY: false } as typeof terminal, {})).toBe(false)
  })

  test('untrusted text keeps its lines but cannot control the terminal', () => {
    expect(visible('a\r\nb\tc\n')).toBe('a\r\nb\tc\n')
    expect(visible('\u001b]0;title\u0007\u009b2J\rover\u202e')).toBe(
      '\\u001b]0;title\\u0007\\u009b2J\\u000dover\\u202e'
    )
  })
})

describe('a stream of the process', () => {
  const written = (isTTY: boolean): { text: string; stream: NodeJS.WriteStream } => {
    const made = { text: '', stream: null as never as NodeJS.WriteStream }
    const write = (chunk: string): boolean => ((made.text += chunk), true)
    made.stream = { isTTY, columns: 80, write } as never
    return made
  }

  test('that is a terminal gets our colours and progress, but no other control sequences', () => {
    vi.stubEnv('NO_COLOR', '')
    vi.stubEnv('TERM', 'xterm')
    onTestFinished(() => void vi.unstubAllEnvs())
    const to = written(true)
    const undo = guardTerminal(to.stream)
    to.stream.write(`${coloured('ok', 'green', to.stream)} \u001b[2J\u001b]0;title\u0007\n`)
    new ProgressLine(to.stream).show('at work')
    expect(to.text).toBe('\u001b[32mok\u001b[0m \\u001b[2J\\u001b]0;title\\u0007\n\r\u001b[Kat work')
    undo()
    to.stream.write('\u001b[2J')
    expect(to.text.endsWith('\u001b[2J')).toBe(true)
  })

  test('that is a pipe gets every byte', () => {
    const to = written(false)
    guardTerminal(to.stream)
    to.stream.write('\u001b[2J\r')
    expect(to.text).toBe('\u001b[2J\r')
  })

  test('the progress line is cleared before the next line', () => {
    const terminal = Object.assign(new PassThrough(), { isTTY: true, columns: 80 })
    const written = vi.spyOn(process.stderr, 'write').mockImplementation((text) => terminal.write(text))
    const progress = new ProgressLine(terminal)
    progress.show('handing over 42 keys')
    remark('still without a range')
    progress.end()
    written.mockRestore()
    expect(terminal.read(terminal.readableLength).toString()).toBe(
      '\r\u001b[Khanding over 42 keys\r\u001b[Kstill without a range\n'
    )
  })
})
