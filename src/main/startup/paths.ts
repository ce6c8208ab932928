import { join } from 'node:path'

/**
 * Paths in the built app. Every chunk of the main bundle is in `out/main`, and the layout is the same in the work tree
 * and inside app.asar.
 */
const app = join(__dirname, '..', '..')

export const BUNDLE = {
  app,
  hostEntry: join(__dirname, 'host.cjs'),
  spareHostEntry: join(__dirname, 'spare-host.cjs'),
  readerEntry: join(__dirname, 'reader.cjs'),
  unpackerEntry: join(__dirname, 'unpacker.cjs'),
  ringsEntry: join(__dirname, 'rings.cjs'),
  measureEntry: join(__dirname, 'measure.cjs'),
  preload: join(app, 'out', 'preload', 'index.cjs'),
  rendererDir: join(app, 'out', 'renderer'),
  protoDir: join(app, 'proto'),
  iconFile: join(app, 'resources', 'icon.png')
} as const
