/** The manifests against a real API server and its controllers. There is no kubelet, so pods stay pending. */
import { execFileSync, spawnSync } from 'node:child_process'
import { generateKeyPairSync, randomUUID } from 'node:crypto'
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@playwright/test'
import { freePort } from '../harness/port'
import { ROOT, type Running, startProgram } from '../harness/process'

test.describe.configure({ mode: 'serial', timeout: 600_000 })

let folder: string
const servers: Running[] = []
const inFolder = (path: string) => join(folder, path)
const options = () => ({ cwd: folder, env: { ...process.env, HOME: folder, KUBECONFIG: inFolder('config') } })
const kubectl = (line: string) =>
  execFileSync('kubectl', line.split(' '), { ...options(), encoding: 'utf8', stdio: 'pipe' })
const succeeds = (line: string) =>
  expect.poll(() => spawnSync('kubectl', line.split(' '), options()).status, { timeout: 300_000 }).toBe(0)
const start = (command: string, flags: Record<string, string | number>) => {
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`)
  servers.push(startProgram(command, args, {}, folder))
}

test.beforeAll(async () => {
  test.setTimeout(600_000)
  folder = mkdtempSync(join(tmpdir(), 'torus-lab-kubernetes-'))
  cpSync(join(ROOT, 'resources/kubernetes'), inFolder('manifests'), { recursive: true })
  const [store, peer] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`]
  const [port, token] = [await freePort(), randomUUID()]
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  writeFileSync(inFolder('accounts.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }))
  writeFileSync(inFolder('tokens.csv'), `${token},admin,1,system:masters\n`)
  start('etcd', {
    'listen-client-urls': store,
    'advertise-client-urls': store,
    'listen-peer-urls': peer,
    'initial-advertise-peer-urls': peer,
    'initial-cluster': `default=${peer}`
  })
  start('kube-apiserver', {
    'etcd-servers': store,
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'secure-port': port,
    'endpoint-reconciler-type': 'none',
    'cert-dir': 'certs',
    'token-auth-file': 'tokens.csv',
    'authorization-mode': 'RBAC',
    'service-cluster-ip-range': '10.96.0.0/24',
    'service-account-issuer': 'test',
    'service-account-key-file': 'accounts.key',
    'service-account-signing-key-file': 'accounts.key'
  })
  await expect.poll(() => existsSync(inFolder('certs/apiserver.crt')), { timeout: 300_000 }).toBe(true)
  kubectl(`config set-cluster test --server=https://127.0.0.1:${port} --certificate-authority=certs/apiserver.crt`)
  kubectl(`config set-credentials admin --token=${token}`)
  kubectl('config set-context test --cluster=test --user=admin')
  kubectl('config use-context test')
  await succeeds('get --raw /readyz')
  start('kube-controller-manager', {
    kubeconfig: 'config',
    'secure-port': 0,
    'leader-elect': 'false',
    controllers: 'statefulset,serviceaccount'
  })
})

test.afterAll(async () => {
  for (const { child } of servers) child.kill('SIGKILL')
  await Promise.all(servers.map(({ ended }) => ended))
  rmSync(folder, { recursive: true, force: true })
})

const apply = (namespace: string, name: string) =>
  kubectl(`-n ${namespace} apply --validate=strict --warnings-as-errors -k manifests/${name}`)

for (const name of ['ring', 'tls'])
  test(`${name} and the window are admitted under the restricted security profile`, async () => {
    kubectl(`create namespace ${name}`)
    for (const mode of ['enforce', 'warn']) kubectl(`label ns ${name} pod-security.kubernetes.io/${mode}=restricted`)
    await succeeds(`-n ${name} get serviceaccount default`)
    expect(() => kubectl(`-n ${name} run unrestricted --image=none`)).toThrow('violates PodSecurity')
    apply(name, name)
    apply(name, 'window')
    await succeeds(`-n ${name} get pod torus-lab-0 torus-lab-window`)
  })

test('the count in the kustomization scales the ring, and holds when TLS is applied', () => {
  const file = inFolder('manifests/ring/kustomization.yaml')
  writeFileSync(file, readFileSync(file, 'utf8').replace('count: 3', 'count: 5'))
  for (const name of ['ring', 'tls']) {
    apply('ring', name)
    expect(kubectl('-n ring get statefulset torus-lab -o jsonpath={.spec.replicas}')).toBe('5')
  }
})
