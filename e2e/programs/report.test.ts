/** `levels` explains each failure as soon as it is known, and in full the one that costs points. */
import { describe, expect, test } from 'vitest'
import { folderWith, lacks, scratch, shell } from './testing'
import { tutorialNode } from './tutorial/node'

const level = (name: string, more: object): void => {
  const steps = [{ put: { a: '1' }, expect: { writes: 'kept', withinMs: 0 } }]
  folderWith('.', `${name}.jsonc`, JSON.stringify({ name, nodes: 1, steps, ...more }))
}
level('required', { steps: [{ expect: { lookups: {} } }] })
level('bonus', { bonus: true })
level('store', {})

describe.skipIf(lacks('python3'))('a node that loses its writes', () => {
  const play = async (files: string[], more = '') => {
    const folder = tutorialNode('loses', ['if body["key"] not in node.store:', 'if True:'])
    const paths = files.map((name) => `"${scratch}/${name}.jsonc"`).join(' ')
    const { code, output } = await shell(
      `torus-lab levels --program "python3 node.py" ${more} --levels ${paths}`,
      folder
    ).ended
    return { code, outline: output.match(/^(\w+ +Level \d+|Level \d+ failed|Node|Fix .*|All .*)/gm) }
  }

  test('gets each level’s failure before the next level runs, and the advice to fix the first', async () => {
    expect(await play(['store', 'store'])).toEqual({
      code: 1,
      outline: ['FAILED  Level 1', 'Level 1 failed', 'Node', 'FAILED  Level 2', 'Level 2 failed', 'Fix level 1 first.']
    })
  })

  test('is shown the wrong step of an optional level, not that of a bonus level', async () => {
    const bonus = ['passed  Level 1', 'failed  Level 2', 'Level 2 failed']
    expect(await play(['required', 'bonus'], '--optional delete')).toEqual({
      code: 1,
      outline: [...bonus, 'FAILED  Level 9', 'Level 9 failed', 'Node', 'Fix level 9 first.']
    })
    expect(await play(['required', 'bonus'])).toEqual({
      code: 0,
      outline: [...bonus, 'Node', 'All required levels pass.']
    })
  })
})
