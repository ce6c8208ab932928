import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { figuresOf, inWorktree } from './lib/against.mjs'

describe('a benchmark against another commit', () => {
  const root = mkdtempSync(join(tmpdir(), 'against-'))
  const git = (...args: string[]): string => execFileSync('git', args, { cwd: root, encoding: 'utf8' })
  const commit = (name: string, dependencies: Record<string, string>): void => {
    writeFileSync(join(root, 'package.json'), JSON.stringify({ name, dependencies }))
    git('add', '.')
    git('-c', 'user.name=a', '-c', 'user.email=a@localhost', 'commit', '--quiet', '-m', name)
    git('tag', name)
  }

  beforeAll(() => {
    git('init', '--quiet')
    commit('old', {})
    commit('other', { ws: '0.0.1' })
  })

  it('runs in a temporary worktree with packages, which is removed even if it fails', async () => {
    let folder = ''
    const measure = inWorktree('old', root, (given: string) => {
      folder = given
      expect(JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))).toMatchObject({ name: 'old' })
      expect(existsSync(join(folder, 'node_modules/ws'))).toBe(true)
      throw new Error('the build fails')
    })
    await expect(measure).rejects.toThrow('the build fails')
    expect(existsSync(folder)).toBe(false)
    expect(git('worktree', 'list').trim().split('\n')).toHaveLength(1)
    expect(existsSync('node_modules/ws')).toBe(true)
  })

  it.each([
    ['none', 'unknown commit: none'],
    ['--all', 'unknown commit: --all'],
    ['other', 'other needs ws 0.0.1, installed is ']
  ])('says why it cannot measure %s', async (name, reason) => {
    await expect(inWorktree(name, root, () => expect.unreachable())).rejects.toThrow(reason)
    expect(git('worktree', 'list').trim().split('\n')).toHaveLength(1)
  })

  it('compares figures by their whole names', () => {
    const json = { converge_ms: { 8: 90, 16: 200 }, rss_mb: { 5: null }, lookup_p50_us: 400 }
    expect([...figuresOf(json)]).toEqual([
      ['converge_ms/8', 90],
      ['converge_ms/16', 200],
      ['lookup_p50_us', 400]
    ])
  })
})
