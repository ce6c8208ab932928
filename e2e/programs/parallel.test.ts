/** Rings that are played at once give the verdicts of rings that are played in turn. */
import { describe, expect, test } from 'vitest'
import type { LevelResult } from '../../src/shared/programs/level-result'
import { lacks, shell } from './testing'
import { tutorialNode } from './tutorial/node'

async function resultsOf(folder: string, options: string): Promise<LevelResult[]> {
  const { output } = await shell(`torus-lab levels --program "python3 node.py" --json ${options}`, folder).ended
  return (JSON.parse(output) as { levels: LevelResult[] }).levels.map((one) => ({ ...one, tookMs: 0 }))
}

describe.skipIf(lacks('python3'))('`levels --jobs`', () => {
  test('changes neither the results nor their order', async () => {
    const folder = tutorialNode('anyone', [
      'if node.predecessor is None or between(src, node.predecessor, node.id):',
      'if True:'
    ])
    const inTurn = await resultsOf(folder, '--jobs 1')
    expect(inTurn.map(({ outcome }) => outcome).join()).toBe('passed,failed,failed,failed,failed,skipped,skipped')
    expect(await resultsOf(folder, '--jobs 3')).toEqual(inTurn)
  })

  test('does not fail a node that locks a file of its id', async () => {
    const lock = `    import fcntl
    node.lock = open(node.id + ".lock", "w")
    for attempt in range(3):
        try:
            fcntl.flock(node.lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            break
        except OSError:
            # The same node of the previous ring may still be ending.
            __import__("time").sleep(0.3)
    else:
        sys.exit("another node has this id")
`
    const folder = tutorialNode('locks', ['async def start():\n', `async def start():\n${lock}`])
    expect(await resultsOf(folder, '--jobs 3 --level 3')).toMatchObject([{ outcome: 'passed' }])
  })
})
