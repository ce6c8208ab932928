/** address.ts for a browser tab. Its network is in memory, so no address leads anywhere else and none needs refusing. */
import type * as OnSockets from './address'

export const parseAddress: typeof OnSockets.parseAddress = (address) => {
  const [, host, port] = /^([^:]+):(\d{1,5})$/.exec(address) ?? []
  return host === undefined ? null : { host, port: Number(port) }
}

export const allowNetworkOf: typeof OnSockets.allowNetworkOf = () => undefined

export const checkAddress: typeof OnSockets.checkAddress = (address) => address
