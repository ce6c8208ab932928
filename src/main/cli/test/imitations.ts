/** A script to preload, after which Node looks like Electron on Windows, with its empty `process.stdin`. */
export const ELECTRON_ON_WINDOWS = `
const stdin = require('node:stream').Readable.from([])
Object.defineProperty(process, 'stdin', { get: () => stdin })
Object.defineProperty(process, 'platform', { value: 'win32' })
process.versions.electron = '45.0.0'`
