import { chmodSync, mkdirSync, statSync } from 'node:fs'
import { expect, test } from 'vitest'
import { ProcessRing } from './process-ring'

test.skipIf(process.platform === 'win32')(
  'a node makes an empty folder private, and warns once about a used one that others can read',
  async () => {
    const { first } = await ProcessRing.start(1, true)
    const restartWith = async (mode: number, prepare = (): void => {}): Promise<unknown> => {
      await first.stop('SIGKILL')
      prepare()
      chmodSync(first.folder, mode)
      await first.start()
      const warnings = first.log.split('lets other accounts read').length - 1
      return { mode: statSync(first.folder).mode & 0o777, warnings }
    }
    const empty = (): void => {
      first.loseFolder()
      mkdirSync(first.folder)
    }
    expect(await restartWith(0o755, empty)).toEqual({ mode: 0o700, warnings: 0 })
    expect(await restartWith(0o755)).toEqual({ mode: 0o755, warnings: 1 })
  }
)
