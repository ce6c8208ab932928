/**
 * Lists the stable interface of the build as one fact per line: a route, a field, a flag, a metric. Descriptions are left
 * out, because wording may change between releases.
 */
import { execFile } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import protobuf, { type ReflectionObject } from 'protobufjs'
import { z } from 'zod'
import { lessonSchema } from '../../src/shared/formats/lesson'
import { scenarioSchema } from '../../src/shared/formats/scenario'
import { CLI, withLab } from '../harness/built-program'
import { ROOT } from '../harness/process'

interface JsonSchema {
  $ref?: string
  $defs?: Record<string, JsonSchema>
  type?: string | string[]
  const?: unknown
  enum?: unknown[]
  properties?: Record<string, JsonSchema>
  additionalProperties?: JsonSchema | boolean
  propertyNames?: JsonSchema
  items?: JsonSchema | boolean
  prefixItems?: JsonSchema[]
  anyOf?: JsonSchema[]
  oneOf?: JsonSchema[]
  allOf?: JsonSchema[]
}

interface Body {
  content?: Record<string, { schema: JsonSchema }>
}

interface Operation {
  operationId: string
  parameters?: { name: string; in: string }[]
  requestBody?: Body
  responses: Record<string, Body>
}

interface OpenApi {
  paths: Record<string, Record<string, Operation>>
  components: { schemas: Record<string, JsonSchema> }
}

/** Returns the schema to inline for a reference, or undefined to list the reference by name. */
type Resolve = (name: string) => JsonSchema | undefined

const nameOf = (ref: string): string => ref.slice(ref.lastIndexOf('/') + 1)

function schemaFacts(path: string, schema: JsonSchema | boolean | undefined, resolve: Resolve): string[] {
  if (typeof schema !== 'object') return []
  if (schema.$ref !== undefined) {
    const name = nameOf(schema.$ref)
    const target = resolve(name)
    if (target === undefined) return [`${path} -> ${name}`]
    return schemaFacts(path, target, (inner) => (inner === name ? undefined : resolve(inner)))
  }
  const values = schema.enum ?? ('const' in schema ? [schema.const] : [])
  const own =
    values.length > 0
      ? [`${path} = ${values.map((value) => JSON.stringify(value)).join(' | ')}`]
      : [schema.type ?? []].flat().map((type) => `${path}: ${type}`)
  const variants = [schema.anyOf, schema.oneOf, schema.allOf].flatMap((list) => list ?? [])
  return [
    ...own,
    ...variants.flatMap((variant) => schemaFacts(path, variant, resolve)),
    ...Object.entries(schema.properties ?? {}).flatMap(([name, field]) => [
      ...schemaFacts(`${path}.${name}`, field, resolve),
      ...(Object.keys(field).every((key) => key === 'description') ? [`${path}.${name}: any`] : [])
    ]),
    ...[schema.items, ...(schema.prefixItems ?? [])].flatMap((item) => schemaFacts(`${path}[]`, item, resolve)),
    ...schemaFacts(`${path}{key}`, schema.propertyNames, resolve),
    ...schemaFacts(`${path}{}`, schema.additionalProperties, resolve)
  ]
}

/** The fields and values of a file format. Definitions have generated names, so they are inlined. */
function formatFacts(name: string, format: z.ZodType): string[] {
  const schema = z.toJSONSchema(format, { io: 'input' }) as JsonSchema
  const facts = schemaFacts(name, schema, (ref) => schema.$defs?.[ref])
  return facts.map((fact) => fact.replace(/ -> .*$/, ' -> (recursive)'))
}

/** A command is stable if a page of the manual names it. */
function isStable(path: string, manual: string): boolean {
  const command = /^\/api\/lab\/(\w+\.\w+)$/.exec(path)?.[1]
  return command === undefined || manual.includes(`\`${command}\``)
}

/** The upgrade steps are left out, because they also name commands that are not stable. */
function readManual(): string {
  const files = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
  const pages = files.filter((file) => file.endsWith('.md') && file !== join('run', 'upgrade.md'))
  return pages.map((page) => readFileSync(join(ROOT, 'docs', page), 'utf8')).join('')
}

/** The stable routes with their parameters and statuses, and the schemas that they lead to. */
function openApiFacts({ paths, components }: OpenApi): string[] {
  const manual = readManual()
  const used = new Set<string>()
  const byName: Resolve = (name) => void used.add(name)
  const bodyFacts = (path: string, body: Body | undefined): string[] =>
    Object.values(body?.content ?? {}).flatMap(({ schema }) => schemaFacts(path, schema, byName))
  const stable = Object.entries(paths).filter(([path]) => isStable(path, manual))
  const facts = stable.flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, { operationId, parameters = [], requestBody, responses }]) => [
      `${operationId} is ${method.toUpperCase()} ${path}: ${Object.keys(responses).join(' ')}`,
      ...parameters.map((parameter) => `${operationId} ${parameter.in} ${parameter.name}`),
      ...bodyFacts(`${operationId} request`, requestBody),
      ...bodyFacts(`${operationId} 200`, responses['200']),
      ...bodyFacts('error', responses['400'])
    ])
  )
  // The loop also visits the schemas that it adds.
  for (const name of used) facts.push(...schemaFacts(name, components.schemas[name], byName))
  return facts
}

/** The name and type of every metric in a Prometheus scrape. */
function metricFacts(scrape: string): string[] {
  return [...scrape.matchAll(/^# TYPE (torus_\S+ \w+)$/gm)].map(([, metric]) => metric as string)
}

/** Every method, field and enum value in `proto/`, with its number and type. */
function protoFacts(): string[] {
  const folder = join(ROOT, 'proto')
  // own-node.proto repeats messages of the other files, so each file gets a root of its own.
  return readdirSync(folder).flatMap((file) => {
    const root = new protobuf.Root().loadSync(join(folder, file), { keepCase: true })
    const prefix = file === 'own-node.proto' ? `${file} ` : ''
    return declarationFacts(root).map((fact) => prefix + fact)
  })
}

function declarationFacts(declared: ReflectionObject): string[] {
  const name = declared.fullName.slice(1)
  const nested = declared instanceof protobuf.Namespace ? declared.nestedArray.flatMap(declarationFacts) : []
  if (declared instanceof protobuf.Enum)
    return Object.entries(declared.values).map(([key, id]) => `${name}.${key} = ${id}`)
  if (declared instanceof protobuf.Type)
    return declared.fieldsArray
      .map((field) => `${name}.${field.name} = ${field.id}: ${field.repeated ? 'repeated ' : ''}${field.type}`)
      .concat(nested)
  if (!(declared instanceof protobuf.Service)) return nested
  const side = (isStream: boolean | undefined, type: string): string => (isStream ? `stream ${type}` : type)
  return declared.methodsArray.map(
    (method) =>
      `${name}/${method.name}(${side(method.requestStream, method.requestType)}): ${side(method.responseStream, method.responseType)}`
  )
}

/** Every command below `command`, and every flag that its help mentions. */
async function flagFacts(command: string[] = []): Promise<string[]> {
  const args = [CLI, ...command, '--help']
  const { stdout } = await promisify(execFile)(process.execPath, args)
  const name = ['torus-lab', ...command].join(' ')
  const options = stdout.replace(/^exit codes?:[^]*/im, '')
  const flags = [...options.matchAll(/(?:^ {2}(?:-\w, )?|also )(--[a-z][a-z-]*)/gm)].map(
    ([, flag]) => `${name} ${flag}`
  )
  const [, listed = ''] = /^commands:\n([^]*?)(\n\n|$(?![^]))/m.exec(stdout) ?? []
  const facts = [name, ...flags]
  for (const [, child] of listed.matchAll(/^ {2}(?!help\b)([a-z][a-z-]*)/gm))
    facts.push(...(await flagFacts([...command, child as string])))
  return facts
}

/** What a running lab says about its API. */
async function served(): Promise<{ openApi: OpenApi; scrape: string }> {
  // The metrics of the trace exporter exist only when it has a collector.
  const collector = createServer((request, response) => request.resume().on('end', () => response.end('{}')))
  await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve))
  const otlp = `http://127.0.0.1:${(collector.address() as AddressInfo).port}`
  return withLab(['--nodes', '3', '--sample-keys', '5', '--otlp', otlp], {}, async ({ get }) => ({
    openApi: JSON.parse(await get('/openapi.json')) as OpenApi,
    scrape: await get('/metrics')
  })).finally(() => collector.close())
}

/** The text of the listing, with one sorted section for each kind of interface. */
export async function listInterface(): Promise<string> {
  const [{ openApi, scrape }, flags] = await Promise.all([served(), flagFacts()])
  const sections = {
    'Command line': flags,
    'HTTP API': openApiFacts(openApi),
    Metrics: metricFacts(scrape),
    Protos: protoFacts(),
    'Scenario files': formatFacts('scenario', scenarioSchema),
    'Lesson files': formatFacts('lesson', lessonSchema)
  }
  return Object.entries(sections)
    .map(([title, facts]) => `# ${title}\n${[...new Set(facts)].sort().join('\n')}\n`)
    .join('\n')
}
