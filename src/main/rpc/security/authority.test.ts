/** Certificates as other programs see them, checked with OpenSSL. */
import { execFileSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import forge from 'node-forge'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { issue, newAuthority, type Pair } from './authority'
import { namedBy, newKeys } from './ring-tls'

const HOUR_MS = 3_600_000
const folder = mkdtempSync(join(tmpdir(), 'torus-lab-authority-'))
let authority: Pair
let publicKey: string

beforeAll(async () => {
  authority = await newAuthority()
  publicKey = (await newKeys()).publicKey
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const openssl = (...args: string[]): string =>
  execFileSync('openssl', args, { cwd: folder, encoding: 'utf8', stdio: 'pipe' })

/** Issues a node's certificate and verifies it strictly. Throws if OpenSSL rejects it. */
async function verified(by: Pair, address: string, ...checks: string[]): Promise<X509Certificate> {
  const { certificate } = await issue(by, { role: 'peer', address }, HOUR_MS, publicKey)
  writeFileSync(join(folder, 'authority.pem'), by.certificate)
  writeFileSync(join(folder, 'node.pem'), certificate)
  openssl('verify', '-x509_strict', '-purpose', 'sslserver', '-CAfile', 'authority.pem', ...checks, 'node.pem')
  return new X509Certificate(certificate)
}

const LONG_HOST = `${'node-0.'.repeat(10)}example`

test.each([
  ['127.0.0.1:8440', '-verify_ip', '127.0.0.1'],
  ['[::1]:8440', '-verify_ip', '::1'],
  ['[fd00:7::]:8440', '-verify_ip', 'fd00:7::'],
  ['[fd00:1:2:3:4:5:6:7]:8440', '-verify_ip', 'fd00:1:2:3:4:5:6:7'],
  ['[::ffff:10.0.0.1]:8440', '-verify_ip', '::ffff:a00:1'],
  [`${LONG_HOST}:8440`, '-verify_hostname', LONG_HOST]
])('the certificate of %s is valid for its host', async (address, ...checks) => {
  const certificate = await verified(authority, address, ...checks)
  expect(namedBy(certificate.toLegacyObject())).toEqual({ role: 'peer', address })
  expect(openssl('x509', '-in', 'node.pem', '-noout', '-subject', '-nameopt', 'show_type')).toContain('UTF8STRING:')
})

test('a certificate is not valid for another host', async () => {
  await expect(verified(authority, '127.0.0.1:8440', '-verify_ip', '127.0.0.2')).rejects.toThrow('mismatch')
})

test('an authority of an earlier release, with a PrintableString name, still issues valid certificates', async () => {
  const old = forge.pki.certificateFromPem(authority.certificate)
  const name = [{ name: 'commonName', value: 'Torus ring 0badcafe' }]
  old.setSubject(name)
  old.setIssuer(name)
  old.extensions = old.extensions.filter(({ id }) => id !== forge.pki.oids['authorityKeyIdentifier'])
  old.sign(forge.pki.privateKeyFromPem(authority.key), forge.md.sha256.create())
  await verified({ ...authority, certificate: forge.pki.certificateToPem(old) }, '127.0.0.1:8440')
  // Go compares the names byte for byte.
  expect(openssl('x509', '-in', 'node.pem', '-noout', '-issuer', '-nameopt', 'show_type')).toContain('PRINTABLESTRING:')
})
