/** `torus-lab node` flushes the drive's cache on macOS. This test patches the platform and `FileHandle.prototype`. */
import { mkdtempSync, rmSync } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
// Its native part is chosen by the platform.
import 'classic-level'
import { expect, onTestFinished, test, vi } from 'vitest'
import { deadNode } from '../../rpc/test/test-nodes'
import { ran } from './testing'

test.skipIf(process.platform === 'win32')(
  'on macOS, a node does not start on a drive that fails to flush',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'torus-lab-flush-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const handle = await open(folder)
    await handle.close()
    vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, 'sync').mockRejectedValue(new Error('drive failed'))
    vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin')
    onTestFinished(() => void vi.restoreAllMocks())
    // Without the flush, the node would fail to join instead.
    const { address } = await deadNode('1'.repeat(40))
    const { code, err } = await ran('node', '--data', folder, '--id', 'a1', '--join', address)
    expect({ code, err }).toEqual({ code: 2, err: expect.stringContaining('drive failed') })
  }
)
