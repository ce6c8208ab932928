import { expect, test, vi } from 'vitest'
import { nodeProgram } from './node-program'

test('the installed app starts a node with the switches that Chromium needs, and then --', () => {
  const switches = ['--no-sandbox', '--ozone-platform=headless']
  const argv = ['torus-lab', ...switches, '--remote-debugging-port=0', 'serve']
  vi.stubGlobal('process', { execPath: 'torus-lab', versions: { electron: '45.0.0' }, argv })
  const program = nodeProgram()
  vi.unstubAllGlobals()
  expect(program).toEqual({ command: 'torus-lab', args: [...switches, '--'] })
})
