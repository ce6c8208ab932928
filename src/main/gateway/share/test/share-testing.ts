import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { LabApi } from '../../../api/lab-api'
import { type ListenerOptions, ShareListener } from '../listener'

export const SECRET = 'the-secret-of-the-link'

/** A temporary folder that holds a tiny renderer. */
export function rendererFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-share-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  mkdirSync(join(folder, 'assets'))
  writeFileSync(join(folder, 'index.html'), '<html lang="en"><title>lab</title></html>')
  writeFileSync(join(folder, 'assets', 'index-1.js'), 'start()')
  writeFileSync(join(folder, 'licenses.json'), '[]')
  return folder
}

/** Shares a lab on a free port of 127.0.0.1 until the test ends. */
export async function shared(lab: LabApi, options: Partial<ListenerOptions> = {}) {
  const faults: string[] = []
  const listener = await ShareListener.open({
    lab,
    rendererDir: rendererFolder(),
    host: '127.0.0.1',
    port: 0,
    secret: SECRET,
    showsValues: false,
    onFault: (fault) => faults.push(fault),
    ...options
  })
  onTestFinished(async () => {
    await listener.close()
    if (faults.length > 0) throw new Error(faults.join('\n'))
  })
  const origin = `http://127.0.0.1:${listener.port}`
  return { listener, origin, link: `${origin}/${SECRET}/` }
}
