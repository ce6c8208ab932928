import { expect, test } from 'vitest'
import { CommandQueues } from './command-queue'

test('turns with one node come one after the other, those with another do not wait, and a failure ends a turn', async () => {
  const turns = new CommandQueues()
  const said: string[] = []
  let finish = (): void => {}
  const first = turns.during('a', async () => {
    said.push('first begins')
    await new Promise<void>((resolve) => (finish = resolve))
    said.push('first ends')
    throw new Error('no luck')
  })
  const second = turns.during('a', () => said.push('second'))
  await turns.during('b', () => said.push('other'))
  expect(said).toEqual(['first begins', 'other'])
  finish()
  await expect(first).rejects.toThrow('no luck')
  await second
  expect(said).toEqual(['first begins', 'other', 'first ends', 'second'])
})

test('the end of the run ends every wait, and hands over what comes too late', async () => {
  const turns = new CommandQueues()
  let bring: (value: string) => void = () => {}
  const late: string[] = []
  const end = await turns.begin('a')
  const waiting = turns.during('a', () => 'never')
  const coming = turns.run.unlessOver(new Promise<string>((resolve) => (bring = resolve)), (value) => late.push(value))
  turns.run.end('lab was reset')
  await expect(waiting).rejects.toMatchObject({ code: 'cancelled', message: 'lab was reset' })
  await expect(coming).rejects.toThrow('lab was reset')
  bring('server')
  await expect.poll(() => late).toEqual(['server'])
  end()
  await expect(turns.begin('b')).rejects.toThrow('lab was reset')
})
