/** The built window, read and compressed once. A class fetches it 300 times within a minute. */
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { VIEWER_ATTRIBUTE } from '../../../shared/api/viewer'
import { type Asset, readAsset } from '../../api/assets'

/** The page and its assets. Nothing else in the folder is served. */
const SERVED = /^\/(assets\/[\w.-]+)?$/

export interface ViewerFile extends Asset {
  gzipped: Buffer
}

export class ViewerFiles {
  readonly #folder: string
  readonly #files = new Map<string, Promise<ViewerFile | null>>()

  constructor(folder: string) {
    this.#folder = folder
  }

  /** The file at a URL path; null if there is none. */
  async get(path: string): Promise<ViewerFile | null> {
    if (!SERVED.test(path)) return null
    const reading = this.#files.get(path) ?? this.#read(path)
    this.#files.set(path, reading)
    const file = await reading
    if (file === null) this.#files.delete(path)
    return file
  }

  async #read(path: string): Promise<ViewerFile | null> {
    const asset = await readAsset(this.#folder, path)
    if (asset === null) return null
    const body = path === '/' ? Buffer.from(String(asset.body).replace('<html', `$& ${VIEWER_ATTRIBUTE}`)) : asset.body
    return { type: asset.type, body, gzipped: await promisify(gzip)(body) }
  }
}
