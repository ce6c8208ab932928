/** The working copy of a folder on the disk behaves as the folder itself does. */
import { statSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { folderOf, prepareClass, tgz } from './classes'
import { folderWith, lacks, reference, shell } from './testing'

const LEVEL = JSON.stringify({ name: 'Store', nodes: 1, steps: [{ put: { a: '1' }, expect: { writes: 'kept' } }] })
const LEVELS = `--levels "${join(folderWith('.', 'store.jsonc', LEVEL), 'store.jsonc')}"`
const NODE = reference('recursive.py')
const LONG_AGO = new Date('2020-01-01')

const grade = (args: string) => shell(`torus-lab grade ${args} ${LEVELS}`).ended

describe.skipIf(lacks('python3') || lacks('make'))('a stale build', () => {
  test.each([
    'stale/* --program "make -s run"',
    'stale/* --build make --program "python3 node"',
    '--class stale --program "make -s run"',
    'stale/*'
  ])('is made again with %s', async (args) => {
    for (const name of ['stale/ann', 'stale/bob']) {
      folderWith(name, 'Makefile', 'node: main.src\n\tcp main.src node\nrun: node\n\tpython3 node\n')
      folderWith(name, 'run.sh', 'exec make -s run\n')
      folderWith(name, 'main.src', NODE)
      const folder = folderWith(name, 'node', NODE.replace('node.store[body["key"]] = ', ''))
      utimesSync(join(folder, 'node'), LONG_AGO, LONG_AGO)
    }
    const { output } = await grade(`${args} --no-isolate --out stale-out`)
    expect(output.match(/: 1 of 1$/gm)).toHaveLength(2)
  })
})

test('a repaired script keeps its time, and a file of an archive gets a new one', async () => {
  const folder = folderOf({
    'ada/run.sh': 'true\r\n',
    'bob.tgz': await tgz([{ name: 'run.sh', mtime: LONG_AGO }, 'true\n'])
  })
  utimesSync(join(folder, 'ada/run.sh'), LONG_AGO, LONG_AGO)
  const [ada, bob] = await prepareClass(folder)
  expect(ada!.text).toBe('true\n')
  expect(statSync(join(ada!.root, 'run.sh')).mtime).toEqual(LONG_AGO)
  expect(statSync(join(bob!.root, 'bob.tgz.unpacked/run.sh')).mtime.getFullYear()).toBeGreaterThan(2020)
})
