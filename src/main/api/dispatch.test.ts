import { mkdir, mkdtemp, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { dispatch } from './dispatch'
import { contentSecurityPolicy, readAsset } from './assets'
import { FakeLab } from './test/fake-lab'
import { parseFrame } from './messages'
import { ringOptions, wholeNumber } from '../startup/options'

describe('dispatch', () => {
  it('hands a valid request to the lab with its defaults filled in', async () => {
    const lab = new FakeLab()
    await dispatch(lab, 'node.crash', { node: '4f2a' })
    expect(lab.requests).toEqual([{ command: 'node.crash', request: { node: '4f2a', confirm: false } }])
  })

  it.each([
    ['no.such', {}, 'unknown command: no.such'],
    ['__proto__', {}, 'unknown command: __proto__'],
    [{ a: 1 }, {}, 'unknown command: {"a":1}'],
    ['node.addMany', { count: 0 }, 'node.addMany count'],
    ['node.crash', { node: 'x', also: 1 }, 'node.crash'],
    ['node.crash', null, 'node.crash'],
    ['node.crash', undefined, 'node.crash']
  ])('refuses %j with %j and does not ask the lab', async (command, request, message) => {
    const lab = new FakeLab()
    const reply = await dispatch(lab, command, request)
    expect(reply).toMatchObject({ ok: false, error: { code: 'invalid', message: expect.stringContaining(message) } })
    expect(lab.requests).toEqual([])
  })

  it('turns an exception of the lab into a failure', async () => {
    expect(await dispatch(new FakeLab(), 'lab.reset', { confirm: true })).toEqual({
      ok: false,
      error: { code: 'internal', message: 'lab.reset failed: lab is made of paper' }
    })
  })
})

describe('frames', () => {
  it('reads calls, acknowledgements and resyncs', () => {
    expect(parseFrame('{"t":"ack","n":3}')).toEqual({ t: 'ack', n: 3 })
    expect(parseFrame('{"t":"resync","x":1}')).toEqual({ t: 'resync' })
    expect(parseFrame('{"t":"call","id":1,"command":"lab.state","request":{}}')).toEqual({
      t: 'call',
      id: 1,
      command: 'lab.state',
      request: {}
    })
  })

  it.each([
    ['{', 'frame is not JSON: {'],
    ['null', 'unknown frame type: none'],
    ['[]', 'unknown frame type: none'],
    ['{"t":"hello"}', 'unknown frame type: "hello"'],
    ['{"t":"ack","n":"1"}', 'unknown frame type: "ack"'],
    ['{"t":"call","id":"1"}', 'call id is not an integer: "1"']
  ])('says what is wrong with %s', (text, reason) => {
    expect(parseFrame(text)).toEqual({ t: 'malformed', reason })
  })
})

describe('assets', () => {
  it('serves what lies inside the folder and nothing else', async () => {
    const parent = await mkdtemp(join(tmpdir(), 'assets-'))
    const folder = join(parent, 'renderer')
    await mkdir(folder)
    await writeFile(join(folder, 'index.html'), 'page')
    await writeFile(join(folder, 'secret'), 'no type')
    await writeFile(join(parent, 'outside.txt'), 'outside')
    expect(String((await readAsset(folder, '/'))?.body)).toBe('page')
    expect((await readAsset(folder, '/index.html'))?.type).toContain('text/html')
    for (const path of [
      '/../outside.txt',
      '/%2e%2e/outside.txt',
      '/..%2foutside.txt',
      '/secret',
      '/none.js',
      '/%',
      '/index.html%00'
    ])
      expect(await readAsset(folder, path), path).toBeNull()
  })

  it('the content security policy has no unsafe source and no wildcard', () => {
    expect(contentSecurityPolicy(['ws://127.0.0.1:1'])).not.toMatch(/unsafe|\*/)
  })
})

describe('options', () => {
  it('names the bad value', () => {
    for (const text of ['x', '-1', '1.5', '', '513', '1e2'])
      expect(() => wholeNumber('nodes', text, { least: 0, most: 512, fallback: 1 })).toThrow(
        `--nodes is not a whole number from 0 to 512: ${text}`
      )
    expect(() => ringOptions('0', '5', undefined)).toThrow('--sample-keys needs at least one node')
    expect(ringOptions(undefined, undefined, '1')).toEqual({ nodes: undefined, sampleKeys: undefined, replicas: 1 })
    expect(ringOptions('0', undefined, undefined)).toMatchObject({ nodes: 0, replicas: undefined })
    expect(ringOptions('8', '1', undefined, '20')).toMatchObject({ nodes: 8, virtualNodes: 20 })
    expect(() => ringOptions('100', '1', undefined, '20')).toThrow('--vnodes makes more than 1024 nodes: 100 × 20')
    expect(() => ringOptions('1', '1', '9')).toThrow('--replicas is not a whole number from 1 to 8: 9')
  })
})
