/** A TCP proxy on loopback whose speed a test sets by the byte, so that no test waits for a slow link. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'

export interface ShapedProxy {
  readonly address: string
  /** The local port that connections are forwarded to. */
  port: number
  /** Forwards nothing until `pass` is called. */
  hold(): void
  /** Forwards at least this many bytes, counted over both directions, and then holds again. */
  pass(bytes: number): Promise<void>
  /** Drops all further bytes of the open connections, and closes nothing. New connections work. */
  lose(): void
}

/** Starts a proxy, and stops it when the test ends. */
export async function shapedProxy(): Promise<ShapedProxy> {
  const sockets = new Set<Socket>()
  const lost = new Set<Socket>()
  let allowedBytes = Infinity
  let onPassed = (): void => undefined
  const hold = (): void => {
    allowedBytes = 0
    for (const socket of sockets) socket.pause()
    onPassed()
  }
  const forward = (from: Socket, to: Socket): void => {
    sockets.add(from)
    from.on('error', () => undefined)
    from.on('close', () => lost.has(from) || to.end())
    from.on('data', (chunk: Buffer) => {
      if (lost.has(from)) return
      to.write(chunk)
      allowedBytes -= chunk.length
      if (allowedBytes <= 0) hold()
    })
  }
  const server = createServer({ noDelay: true }, (client) => {
    const target = connect({ host: '127.0.0.1', port: proxy.port, noDelay: true })
    forward(client, target)
    forward(target, client)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    server.close()
    for (const socket of sockets) socket.destroy()
  })
  const proxy: ShapedProxy = {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    port: 0,
    hold,
    pass: (bytes) =>
      new Promise((resolve) => {
        allowedBytes = bytes
        onPassed = resolve
        for (const socket of sockets) socket.resume()
      }),
    lose() {
      for (const socket of sockets) lost.add(socket)
      allowedBytes = Infinity
    }
  }
  return proxy
}
