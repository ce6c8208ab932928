import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { inlineLab, ok } from './testing'

/** Whether a socket that is bound to the port has connected to itself. The system assigns no such port. */
function isReserved(port: number): boolean {
  const address = `0100007F:${port.toString(16).toUpperCase().padStart(4, '0')}`
  return readFileSync('/proc/net/tcp', 'utf8').includes(`${address} ${address} 01`)
}

const dialError = (port: number) =>
  new Promise((resolve) => connect(port, '127.0.0.1').on('error', resolve).on('connect', resolve))

test.runIf(process.platform === 'linux').each(['node.crash', 'node.leave'] as const)(
  'after %s, the port refuses connections and stays reserved until the node restarts or is forgotten',
  async (command) => {
    const lab = inlineLab()
    onTestFinished(() => lab.close())
    await ok(lab, 'node.add', {})
    const { id: node, port } = (await ok(lab, 'node.add', {})).node
    await ok(lab, command, { node })
    await expect.poll(() => isReserved(port)).toBe(true)
    expect(await dialError(port)).toMatchObject({ code: 'ECONNREFUSED' })

    expect((await ok(lab, 'node.restart', { node })).node.port).toBe(port)
    await expect.poll(() => isReserved(port)).toBe(false)

    await ok(lab, command, { node })
    await expect.poll(() => isReserved(port)).toBe(true)
    await ok(lab, 'node.forget', { node })
    await expect.poll(() => isReserved(port)).toBe(false)
  }
)
