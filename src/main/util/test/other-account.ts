/** Lets a test connect as another account, which takes root on Linux. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { onTestFinished } from 'vitest'

export const CAN_SWITCH_ACCOUNTS = process.platform === 'linux' && process.geteuid?.() === 0

/** An account needs no name to own a socket. */
export const OTHER_UID = 61_234

/** Runs a script, with `net` in scope, as the other account. Resolves with its first output. It ends with the test. */
export async function asOtherAccount(script: string): Promise<string> {
  const child = spawn(process.execPath, ['-e', `process.setuid(${OTHER_UID})\n${script}`], { stdio: 'pipe' })
  onTestFinished(() => void child.kill())
  child.stderr.pipe(process.stderr)
  return String((await once(child.stdout, 'data'))[0]).trim()
}

/** Returns an address whose connections the other account passes on to `host`, at the port of `address`. */
export async function throughOtherAccount(address: string, host = '127.0.0.1'): Promise<string> {
  const port = await asOtherAccount(`
    const server = net.createServer((near) => {
      const far = net.connect(${address.split(':').at(-1)}, '${host}')
      for (const [from, to] of [[near, far], [far, near]]) from.on('error', () => to.destroy()).pipe(to)
    })
    server.listen(0, '127.0.0.1', () => console.log(String(server.address().port)))`)
  return `127.0.0.1:${port}`
}
