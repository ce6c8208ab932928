/** A student may stop after any level of the tutorial, and open the node in the window. */
import { expect, onTestFinished, test } from 'vitest'
import { ok } from '../../../src/main/lab/test/testing'
import { programLab } from '../../../src/main/programs/program-lab'
import { folderWith, lacks } from '../testing'
import { stage } from './stages'

test.skipIf(lacks('python3')).each([2, 3, 4, 5])(
  'the tutorial up to level %i passes its levels, and its live ring becomes ideal',
  async (last) => {
    const lab = programLab({ command: 'python3 node.py', folder: folderWith(`stage-${last}`, 'node.py', stage(last)) })
    onTestFinished(() => lab.close())
    // Each passed level raises what the live ring requires.
    for (let level = 1; level <= last; level++)
      expect(await ok(lab, 'level.run', { level })).toMatchObject({ level, outcome: 'passed', failure: null })
    await ok(lab, 'lab.start', { count: 6 })
    await expect.poll(() => lab.model.health).toMatchObject({ level: 'ideal', live: 6, behind: [] })
    await ok(lab, 'node.add', {})
    await expect.poll(() => lab.model.health).toMatchObject({ level: 'ideal', live: 7, behind: [] })
  },
  600_000
)
