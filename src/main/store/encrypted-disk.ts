/** Encryption at rest: AES-256-GCM, with a per-folder key derived from a passphrase by scrypt. */
import { createCipheriv, createDecipheriv, randomBytes, scrypt } from 'node:crypto'
import type { Disk } from './disk'
import { DiskError } from './disk-error'

/** The entry that holds the salt, and a known plaintext for verifying the key. */
const SEAL = 'seal'
const KNOWN = Buffer.from('torus-lab')
const SALT_BYTES = 16
const NONCE_BYTES = 12
const TAG_BYTES = 16
/** About 0.1 s and 64 MB per guess. */
const COST = { N: 2 ** 16, r: 8, p: 1, maxmem: 2 ** 27 }

/**
 * Wraps a disk so that entries under `prefixes` are encrypted, each bound to its disk key. Throws DiskError, without
 * changing anything, if the passphrase is wrong or missing, or if the folder already holds unencrypted entries.
 */
export async function unsealed(
  disk: Disk,
  passphrase: string | undefined,
  prefixes: readonly string[],
  folder: string
): Promise<Disk> {
  const seal = await first(disk, SEAL)
  if (passphrase === undefined) {
    if (seal === null) return disk
    throw new DiskError('sealed', `data folder needs its passphrase: ${folder}`)
  }
  if (seal === null && !(await isBlank(disk, prefixes)))
    throw new DiskError('sealed', `data folder holds records without a passphrase: ${folder}`)
  const salt = seal?.subarray(0, SALT_BYTES) ?? randomBytes(SALT_BYTES)
  const key = await keyOf(passphrase, salt)
  if (seal === null) {
    await disk.write([{ type: 'put', key: SEAL, value: Buffer.concat([salt, encrypt(key, SEAL, KNOWN)]) }])
  } else if (decrypt(key, SEAL, seal.subarray(SALT_BYTES)) === null) {
    throw new DiskError('sealed', `passphrase is wrong: ${folder}`)
  }
  return new EncryptedDisk(disk, key, prefixes)
}

/** Whether the disk has neither a salt nor entries under `prefixes`, so that `unsealed` accepts any passphrase. */
export async function isBlank(disk: Disk, prefixes: readonly string[]): Promise<boolean> {
  for (const prefix of [SEAL, ...prefixes]) if ((await first(disk, prefix)) !== null) return false
  return true
}

/** Whether the disk has its salt, without which no encrypted entry can be read. */
export const hasSeal = async (disk: Disk): Promise<boolean> => (await first(disk, SEAL)) !== null

class EncryptedDisk implements Disk {
  readonly #disk: Disk
  readonly #key: Buffer
  readonly #prefixes: readonly string[]

  constructor(disk: Disk, key: Buffer, prefixes: readonly string[]) {
    this.#disk = disk
    this.#key = key
    this.#prefixes = prefixes
  }

  get sum(): string | null {
    return this.#disk.sum
  }

  write(batch: Parameters<Disk['write']>[0], sum?: string): Promise<void> {
    const isSealed = (key: string): boolean => this.#prefixes.some((prefix) => key.startsWith(prefix))
    return this.#disk.write(
      batch.map((one) =>
        one.type === 'put' && isSealed(one.key) ? { ...one, value: encrypt(this.#key, one.key, one.value) } : one
      ),
      sum
    )
  }

  async *entries(prefix: string): AsyncIterable<[string, Uint8Array]> {
    // An entry that fails to decrypt was altered or moved. It is yielded empty, which the reader treats as damage.
    for await (const [key, value] of this.#disk.entries(prefix))
      yield [key, decrypt(this.#key, prefix + key, value) ?? new Uint8Array()]
  }

  close(): Promise<void> {
    return this.#disk.close()
  }
}

async function first(disk: Disk, prefix: string): Promise<Uint8Array | null> {
  for await (const [, value] of disk.entries(prefix)) return value
  return null
}

function keyOf(passphrase: string, salt: Uint8Array): Promise<Buffer> {
  return new Promise((resolve, reject) =>
    scrypt(passphrase.normalize(), salt, 32, COST, (error, key) => (error === null ? resolve(key) : reject(error)))
  )
}

function encrypt(key: Buffer, diskKey: string, value: Uint8Array): Buffer {
  const nonce = randomBytes(NONCE_BYTES)
  const cipher = createCipheriv('aes-256-gcm', key, nonce).setAAD(Buffer.from(diskKey))
  return Buffer.concat([nonce, cipher.update(value), cipher.final(), cipher.getAuthTag()])
}

function decrypt(key: Buffer, diskKey: string, stored: Uint8Array): Buffer | null {
  if (stored.length < NONCE_BYTES + TAG_BYTES) return null
  const end = stored.length - TAG_BYTES
  const decipher = createDecipheriv('aes-256-gcm', key, stored.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES })
  decipher.setAAD(Buffer.from(diskKey)).setAuthTag(stored.subarray(end))
  try {
    return Buffer.concat([decipher.update(stored.subarray(NONCE_BYTES, end)), decipher.final()])
  } catch {
    return null
  }
}
