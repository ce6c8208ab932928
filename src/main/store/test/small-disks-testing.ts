/** Small file systems for tests. Mounting them requires root. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'

/** The file systems of one test file. */
export class SmallDisks {
  readonly canBeMade: boolean
  readonly #parent = mkdtempSync(join(tmpdir(), 'torus-lab-disks-'))
  readonly #mounted: string[] = []

  constructor() {
    try {
      this.make('size=64k')
      this.canBeMade = true
    } catch {
      this.canBeMade = false
    }
  }

  /** Mounts a new tmpfs with these options, and returns its path. */
  make(options: string): string {
    const path = join(this.#parent, `disk-${this.#mounted.length}`)
    mkdirSync(path)
    execFileSync('mount', ['-t', 'tmpfs', '-o', options, 'tmpfs', path], { stdio: 'ignore' })
    this.#mounted.push(path)
    return path
  }

  end(): void {
    for (const path of this.#mounted) execFileSync('umount', [path])
    rmSync(this.#parent, { recursive: true, force: true })
  }
}

/** Fills the disk, leaving `leftBytes` free. */
export function fill(disk: string, leftBytes = 0): void {
  const [file, reserve] = [join(disk, 'filler'), join(disk, 'room')]
  if (leftBytes > 0) writeFileSync(reserve, Buffer.alloc(leftBytes))
  expect(() => {
    for (;;) writeFileSync(file, Buffer.alloc(4096), { flag: 'a' })
  }).toThrow('ENOSPC')
  rmSync(reserve, { force: true })
}

export const clear = (disk: string): void => rmSync(join(disk, 'filler'), { force: true })
