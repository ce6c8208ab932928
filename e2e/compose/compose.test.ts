/** resources/compose/compose.yaml: its configuration, and the commands of every service but Grafana. */
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { missingNamespaces } from '../harness/netns'
import { ROOT, stopProgram } from '../harness/process'
import { composeServices, Stack } from './stack'

const has = (program: string): boolean => spawnSync(program, ['--version']).status === 0
const hasCompose = has('docker-compose')
/** The run takes about a minute, and needs docker-compose, Prometheus and network namespaces. */
const isRequested = process.env['TORUS_LAB_COMPOSE'] === '1'

const NODES = ['node-1', 'node-2', 'node-3']
const WAIT = { timeout: 90_000, interval: 500 }

it.runIf(hasCompose)('pins its images, publishes ports on 127.0.0.1 only, and mounts files that exist', () => {
  const services = composeServices()
  expect(Object.keys(services).sort()).toEqual(['dashboard', 'grafana', ...NODES, 'prometheus', 'secrets'])
  for (const [name, { image, ports = [], volumes }] of Object.entries(services)) {
    if (image !== undefined) expect(image).toMatch(/:v?\d+\.\d+\.\d+$/)
    for (const port of ports) expect(port.host_ip, name).toBe('127.0.0.1')
    for (const { type, source } of volumes) expect(type === 'volume' || existsSync(source), source).toBe(true)
  }
})

it.runIf(isRequested)('runs a ring that is shared, scraped and survives restarts', { timeout: 600_000 }, async () => {
  expect(missingNamespaces()).toBeNull()
  const stack = new Stack(composeServices())
  onTestFinished(() => stack.remove())
  const startNode = async (name: string) => {
    const node = stack.start(name)
    await vi.waitFor(async () => expect(await stack.isHealthy(name), node.output()).toBe(true), WAIT)
    return node
  }
  /** Starts the services in the order of their dependencies. */
  const up = async () => {
    const secrets = stack.start('secrets')
    expect(await secrets.ended, secrets.output()).toBe(0)
    const nodes = []
    for (const name of NODES) nodes.push(await startNode(name))
    const dashboard = stack.start('dashboard')
    const [, link = ''] = await dashboard.prints(/Viewers: (\S+)/)
    await dashboard.prints(/has 3 nodes\./)
    return { nodes, dashboard, link }
  }
  const call = async (command: string, request: object) => {
    const options = ['-H', `authorization: Bearer ${stack.secret('api')}`, '-d', JSON.stringify(request)]
    return JSON.parse(await stack.curl(`http://127.0.0.1:8080/api/lab/${command}`, ...options))
  }
  const prometheus = async (path: string) => JSON.parse(await stack.curl(`http://127.0.0.1:9090/api/v1/${path}`)).data
  const query = async (expression: string) =>
    (await prometheus(`query?query=${encodeURIComponent(expression)}`)).result[0]?.value[1]
  const expectRing = (live: number) =>
    vi.waitFor(async () => {
      expect((await call('lab.state', {})).health).toMatchObject({ level: 'ideal', live })
      expect(await call('key.get', { key: 'apple' })).toMatchObject({ value: { data: 'red' } })
    }, WAIT)

  const { nodes, dashboard, link } = await up()
  stack.start('prometheus')
  expect(link).toBe(`http://127.0.0.1:8765/${stack.secret('share')}/`)
  expect(await stack.curl(link)).toContain('<html data-viewer')
  expect(new Set(['ring', 'api', 'share', 'grafana'].map((name) => stack.secret(name))).size).toBe(4)
  await stack.curl((await dashboard.prints(/http:\S+token=\S+/))[0])
  await call('key.put', { key: 'apple', value: { encoding: 'utf8', data: 'red' } })
  await expectRing(3)
  await vi.waitFor(async () => expect(await query('sum(torus_node_up)')).toBe('3'), WAIT)

  // A killed container loses its network too, so no connection is refused.
  stack.network.setLink('node-1', 'down')
  nodes[0]?.child.kill('SIGKILL')
  await expectRing(2)
  await vi.waitFor(async () => expect(JSON.stringify(await prometheus('alerts'))).toContain('TorusNodeDown'), WAIT)
  stack.network.setLink('node-1', 'up')
  nodes[0] = await startNode('node-1')
  await expectRing(3)

  for (const service of [dashboard, ...nodes.reverse()]) await stopProgram(service)
  const again = await up()
  expect(again.link).toBe(link)
  await expectRing(3)

  await stopProgram(again.dashboard)
  for (const signal of ['SIGSTOP', 'SIGKILL'] as const) for (const { child } of again.nodes) child.kill(signal)
  await Promise.all(again.nodes.map(({ ended }) => ended))
  stack.loseVolume('node-3')
  await stack.start('secrets').ended
  const waiting = await startNode('node-1')
  for (const name of NODES.slice(1)) await startNode(name)
  await waiting.prints(/Check the --data of node-3/)
  const manual = readFileSync(join(ROOT, 'docs/run/compose.md'), 'utf8')
  const [, gone = ''] = /^docker compose exec node-1 sh -c '(.*torus-lab gone.*)'$/m.exec(manual) ?? []
  expect(await stack.start('node-1', ['sh', '-c', `${gone} --confirm`]).ended).toBe(0)
  await waiting.prints(/Press Ctrl\+C/)
  await stack.start('dashboard').prints(/The ring of \S+ has/)
  await expectRing(3)
})
