import type { Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import type { Accepted, CommandName, Reply } from '../../../shared/api/contract'
import { apiSettings } from '../../startup/api-options'
import { FakeLab } from '../../api/test/fake-lab'
import { boundedServer, listen } from '../listen'
import { labRest } from './lab-rest'

/** Records the idle timeout of the caller's connection while the lab works. */
class WatchingLab extends FakeLab {
  socket: Socket | null = null
  idleMs: number | undefined

  override async handle<C extends CommandName>(command: C, request: Accepted<C>): Promise<Reply<C>> {
    this.idleMs = this.socket?.timeout
    return super.handle(command, request)
  }
}

test('the idle timeout is suspended while the lab works', async () => {
  const settings = apiSettings({})
  const lab = new WatchingLab()
  const rest = labRest(lab, { ...settings, host: '127.0.0.1', version: 'test' })
  const server = boundedServer((request, response) => {
    lab.socket = request.socket
    void rest.api.serve(request, response)
  })
  onTestFinished(async () => {
    server.closeAllConnections()
    server.close()
    await rest.close()
  })
  const url = `http://127.0.0.1:${await listen(server, 0)}/api/lab/lab.state`
  const answer = await fetch(url, { method: 'POST', headers: { authorization: `Bearer ${settings.token}` } })
  expect([answer.status, lab.idleMs]).toEqual([200, 0])
})
