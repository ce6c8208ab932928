import { expect, test } from 'vitest'
import { CommandQueues } from './command-queue'

test('commands for one node run in sequence, those for another do not wait, and a failure unlocks the queue', async () => {
  const queues = new CommandQueues()
  const log: string[] = []
  let finish = (): void => {}
  const first = queues.during('a', async () => {
    log.push('first begins')
    await new Promise<void>((resolve) => (finish = resolve))
    log.push('first ends')
    throw new Error('no luck')
  })
  const second = queues.during('a', () => log.push('second'))
  await queues.during('b', () => log.push('other'))
  expect(log).toEqual(['first begins', 'other'])
  finish()
  await expect(first).rejects.toThrow('no luck')
  await second
  expect(log).toEqual(['first begins', 'other', 'first ends', 'second'])
})

test('the end of the run cancels every wait, and passes on late results', async () => {
  const queues = new CommandQueues()
  let bring: (value: string) => void = () => {}
  const late: string[] = []
  const end = await queues.begin('a')
  const waiting = queues.during('a', () => 'never')
  const pending = queues.run.unlessOver(new Promise<string>((resolve) => (bring = resolve)), (value) =>
    late.push(value)
  )
  queues.run.end('lab was reset')
  await expect(waiting).rejects.toMatchObject({ code: 'cancelled', message: 'lab was reset' })
  await expect(pending).rejects.toThrow('lab was reset')
  bring('server')
  await expect.poll(() => late).toEqual(['server'])
  end()
  await expect(queues.begin('b')).rejects.toThrow('lab was reset')
})
