/** Checks the manifests in resources/kubernetes against the Kubernetes API schemas and our command-line options. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { describe, expect, it } from 'vitest'
import { parse, parseAllDocuments } from 'yaml'
import { contactsOf, waitForContacts } from '../resources/kubernetes/start.mjs'
import { nodeCommand } from '../src/main/cli/node/node'
import { ran } from '../src/main/cli/test/testing'
import { inRoot } from './lib/project.mjs'

const FOLDER = inRoot('resources/kubernetes')
const SCHEMAS = JSON.parse(readFileSync(inRoot('scripts/lib/kubernetes.schema.json'), 'utf8'))
/** Formats of numbers and texts; types are checked as everywhere. */
const ajv = new Ajv2020({ strict: false, allErrors: true, validateFormats: false }).addSchema(SCHEMAS, 'kubernetes')

interface Named {
  readonly name: string
}

interface Container {
  readonly args: string[]
  readonly env: { readonly value?: string }[]
  readonly volumeMounts: Named[]
  readonly securityContext: Record<string, unknown>
}

/** The fields that these tests read. `spec` is that of a StatefulSet. */
interface Manifest {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: Named
  readonly spec: {
    readonly serviceName: string
    readonly template: { readonly spec: { readonly containers: [Container]; readonly volumes: Named[] } }
    readonly volumeClaimTemplates: Manifest[]
  }
}

const documents = (path: string): Manifest[] =>
  parseAllDocuments(readFileSync(join(FOLDER, path), 'utf8')).map((one) => one.toJS({ maxAliasCount: 0 }))

/** The manifests of a folder, as its kustomization names them. */
function manifestsOf(folder: string): Manifest[] {
  const { resources } = parse(readFileSync(join(FOLDER, folder, 'kustomization.yaml'), 'utf8'))
  const listed: string[] = [...resources]
  const there = readdirSync(join(FOLDER, folder)).filter((name) => name !== 'kustomization.yaml')
  expect(listed.sort()).toEqual(there.sort())
  return listed.flatMap((name) => documents(join(folder, name)))
}

/** The schema errors of a manifest. */
function wrongWith(manifest: Manifest): string[] {
  const [group, version] = manifest.apiVersion.includes('/') ? manifest.apiVersion.split('/') : ['core', 'v1']
  const name = `io.k8s.api.${group?.replace('.k8s.io', '')}.${version}.${manifest.kind}`
  const isRight = ajv.validate({ $ref: `kubernetes#/definitions/${name}` }, manifest)
  return isRight ? [] : (ajv.errors ?? []).map(({ instancePath, message }) => `${instancePath} ${message}`)
}

type Fields = Record<string, unknown>

/** A copy of `target` after the additions and replacements of a JSON patch. */
function patched(target: Manifest, path: string): Manifest {
  const copy = structuredClone(target)
  for (const { op, path: to, value } of parse(readFileSync(join(FOLDER, path), 'utf8'))) {
    const steps: string[] = to.slice(1).split('/')
    const last = steps.pop() ?? ''
    const parent = steps.reduce((at, step) => at[step] as Fields, copy as unknown as Fields)
    if (Array.isArray(parent)) expect([op, last, parent.push(value) > 0]).toEqual(['add', '-', true])
    else {
      expect([op, last in parent]).toEqual(['replace', true])
      parent[last] = value
    }
  }
  return copy
}

const ring = manifestsOf('ring')
const [set] = ring.filter(({ kind }) => kind === 'StatefulSet') as [Manifest]
const withTls = patched(set, 'tls/tls.yaml')

describe('the manifests', () => {
  it('match the API schemas, and a misspelt field is detected', () => {
    for (const manifest of [...ring, withTls, ...manifestsOf('window')]) expect(wrongWith(manifest)).toEqual([])
    const misspelt = structuredClone(set)
    misspelt.spec.template.spec.containers[0].securityContext.readOnlyRootFileSystem = true
    expect(wrongWith(misspelt)).toContain(
      '/spec/template/spec/containers/0/securityContext must NOT have additional properties'
    )
  })

  it('name only services, volumes and options that exist', () => {
    const { containers, volumes } = withTls.spec.template.spec
    const [{ args, env, volumeMounts }] = containers
    const services = ring.filter(({ kind }) => kind === 'Service').map(({ metadata }) => metadata.name)
    const hosts = env.flatMap(({ value = '' }) => (value.includes('.svc.') ? [value.split('.')[0]] : []))
    const { serviceName, volumeClaimTemplates } = withTls.spec
    expect([serviceName, ...hosts].sort()).toEqual([serviceName, ...services].sort())
    const held = [...volumes, ...volumeClaimTemplates.map(({ metadata }) => metadata)]
    expect(volumeMounts.map(({ name }) => name).sort()).toEqual(held.map(({ name }) => name).sort())
    const options = Object.keys(nodeCommand.options).map((name) => `--${name}`)
    expect(options).toEqual(expect.arrayContaining(args.map((arg) => arg.split('=')[0])))
  })
})

it.each(['10.0.0.0/33', '0.0.0.0/0', '10.0.0.1', '*.com', 'ring.example', 'fd00::/8'])(
  '--peers %s is refused with exit code 2',
  async (network) => {
    const { code, err } = await ran('node', '--peers', network)
    expect([code, err.split('\n')[0]]).toEqual([
      2,
      `torus-lab: --peers is not a network such as 10.244.0.0/16 or *.ring.example: ${network}`
    ])
  }
)

describe('the node of a pod', () => {
  const domain = 'ring.test'
  const names: Record<string, string[]> = {
    'node-0.ring.test': ['10.0.0.1'],
    'node-1.ring.test': ['10.0.1.1'],
    'node-2.ring.test': ['10.0.2.1']
  }
  const contacts = (pod: string, ready: string[]) =>
    contactsOf({ pod, domain, readyService: 'ready' }, async (name) => (name === 'ready' ? ready : (names[name] ?? [])))

  it('starts the ring as the first pod if no other is ready', async () => {
    expect(await contacts('node-0', [])).toEqual([])
    expect(await contacts('node-0', ['10.0.0.1'])).toEqual([])
    expect(await contacts('node-1', [])).toBeNull()
  })

  it('joins through the ready pods, even as the first pod', async () => {
    expect(await contacts('node-0', ['10.0.2.1', '10.0.1.1'])).toEqual(['node-1.ring.test', 'node-2.ring.test'])
    expect(await contacts('node-2', ['10.0.0.1'])).toEqual(['node-0.ring.test'])
  })

  it('waits if the only pod listed as ready has gone', async () => {
    expect(await contacts('node-0', ['10.0.9.9'])).toBeNull()
  })

  it('logs why it waits once, and again when the reason changes', async () => {
    const lines: string[] = []
    const answers = [new Error('EAI_AGAIN'), new Error('EAI_AGAIN'), null, null, ['node-1.ring.test']]
    const find = async () => {
      const answer = answers.shift() ?? null
      if (answer instanceof Error) throw answer
      return answer
    }
    const place = { pod: 'node-2', domain, readyService: 'ready' }
    const waits = { find, sleep: async () => undefined, print: (line: string) => lines.push(line) }
    expect(await waitForContacts(place, waits)).toEqual(['node-1.ring.test'])
    expect(lines).toEqual(['names cannot be looked up: EAI_AGAIN', 'waiting for a node that is ready: ready'])
  })
})
