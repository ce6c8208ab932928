/**
 * Runs the services of compose.yaml without a Docker engine. Each gets a network namespace, a root folder with its
 * volumes, its user, its environment and its exact command. The programs come from this computer instead of the images.
 */
import { execFile, execFileSync } from 'node:child_process'
import { chmodSync, chownSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { PrivateNetwork } from '../harness/netns'
import { ROOT, type Running, startProgram } from '../harness/process'

export const COMPOSE_FILE = join(ROOT, 'resources/compose/compose.yaml')

/** A service as `docker-compose config` prints it. */
export interface Service {
  image?: string
  entrypoint?: string[] | null
  command?: string[]
  user?: string
  environment?: Record<string, string>
  tmpfs?: string[]
  healthcheck?: { test?: string[] }
  networks?: { default?: { aliases?: string[] } | null }
  ports?: { host_ip?: string; published: string }[]
  volumes: { type: 'bind' | 'volume'; source: string; target: string; read_only?: boolean }[]
}

/** The validated services. The command's output still escapes each `$`. */
export function composeServices(): Record<string, Service> {
  const json = execFileSync('docker-compose', ['-f', COMPOSE_FILE, 'config', '--format', 'json'], { encoding: 'utf8' })
  return (JSON.parse(json.replaceAll('$$', '$')) as { services: Record<string, Service> }).services
}

/** The users of the two images. */
const LAB_USER = '1000:1000'
const PROMETHEUS_USER = 65_534
const CLIENT = 'client'

const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`

export class Stack {
  readonly network: PrivateNetwork
  readonly #services: Record<string, Service>
  readonly #folder = mkdtempSync(join(tmpdir(), 'torus-lab-compose-'))
  readonly #started: Running[] = []

  constructor(services: Record<string, Service>) {
    this.#services = services
    this.network = new PrivateNetwork([...Object.keys(services), CLIENT])
    // Docker copies the owner of the image's folder to a new volume.
    chownSync(this.#volume('prometheus'), PROMETHEUS_USER, PROMETHEUS_USER)
  }

  /** Starts a service's command or, as `docker compose exec` does, another one. */
  start(name: string, command?: string[]): Running {
    const service = this.#services[name] as Service
    const isOurs = service.image === undefined
    const user = service.user ?? (isOurs ? LAB_USER : `${PROMETHEUS_USER}:${PROMETHEUS_USER}`)
    const environment = Object.entries({ PATH: '/image:/usr/bin:/bin', ...service.environment })
    const argv = command ?? [...(service.entrypoint ?? ['prometheus']), ...(service.command ?? [])]
    const { root, mounts } = this.#rootOf(service)
    const chroot = [
      'chroot',
      `--userspec=${user}`,
      root,
      'env',
      '-i',
      ...environment.map((one) => one.join('=')),
      ...argv
    ]
    const script = [...mounts, `exec ${chroot.map(quoted).join(' ')}`].join('\n')
    const running = startProgram('ip', this.network.on(name, 'sh', '-ec', script))
    this.#started.push(running)
    return running
  }

  async isHealthy(name: string): Promise<boolean> {
    const [, script = 'false'] = this.#services[name]?.healthcheck?.test ?? []
    return (await this.start(name, ['sh', '-c', script]).ended) === 0
  }

  loseVolume(name: string): void {
    rmSync(this.#volume(name), { recursive: true })
  }

  secret(name: string): string {
    return readFileSync(join(this.#volume(`${name}-secret`), 'secret'), 'utf8')
  }

  /** Requests a URL of 127.0.0.1 from the service that publishes its port. Rejects unless the status is 2xx. */
  async curl(url: string, ...options: string[]): Promise<string> {
    const { port } = new URL(url)
    const [name = ''] =
      Object.entries(this.#services).find(([, { ports }]) => ports?.some(({ published }) => published === port)) ?? []
    const route = ['--noproxy', '*', '--connect-to', `127.0.0.1:${port}:${this.network.addressOf(name)}:${port}`]
    const args = this.network.on(CLIENT, 'curl', '-sS', '--fail-with-body', '-m', '30', ...route, ...options, url)
    return (await promisify(execFile)('ip', args)).stdout
  }

  async remove(): Promise<void> {
    for (const { child } of this.#started) child.kill('SIGKILL')
    await Promise.all(this.#started.map(({ ended }) => ended))
    this.network.remove()
    rmSync(this.#folder, { recursive: true, force: true })
  }

  #volume(name: string): string {
    const folder = join(this.#folder, 'volumes', name)
    mkdirSync(folder, { recursive: true })
    return folder
  }

  /** An empty root folder, and the commands that mount this computer's programs and the volumes in it. */
  #rootOf({ volumes, tmpfs = [] }: Service): { root: string; mounts: string[] } {
    const root = mkdtempSync(join(this.#folder, 'root-'))
    chmodSync(root, 0o755)
    const write = (path: string, text: string): void => {
      mkdirSync(dirname(join(root, path)), { recursive: true })
      writeFileSync(join(root, path), text, { mode: 0o755 })
    }
    const bind = (source: string, target: string, isReadOnly = true): string => {
      if (statSync(source).isDirectory()) mkdirSync(join(root, target), { recursive: true })
      else write(target, '')
      return `mount -o bind${isReadOnly ? ',ro' : ''} ${quoted(source)} ${quoted(join(root, target))}`
    }
    const hosts = Object.entries(this.#services).map(([name, { networks }]) =>
      [this.network.addressOf(name), name, ...(networks?.default?.aliases ?? [])].join(' ')
    )
    write('etc/hosts', `127.0.0.1 localhost\n${hosts.join('\n')}\n`)
    write('etc/nsswitch.conf', 'hosts: files\n')
    write('image/torus-lab', '#!/bin/sh\nexec node /app/out/main/cli.cjs "$@"\n')
    for (const path of tmpfs) chmodSync(mkdirSync(join(root, path), { recursive: true }) as string, 0o1777)
    const prometheus = execFileSync('sh', ['-c', 'command -v prometheus'], { encoding: 'utf8' }).trim()
    const system = ['/bin', '/usr', '/lib', '/lib64', '/proc', '/dev/null'].filter(
      (path) => statSync(path, { throwIfNoEntry: false }) !== undefined
    )
    const mounts = [
      ...system.map((path) => bind(path, path)),
      bind(ROOT, '/app'),
      bind(process.execPath, '/image/node'),
      bind(prometheus, '/image/prometheus'),
      ...volumes.map(({ type, source, target, read_only = false }) =>
        bind(type === 'bind' ? source : this.#volume(source), target, read_only)
      )
    ]
    return { root, mounts }
  }
}
