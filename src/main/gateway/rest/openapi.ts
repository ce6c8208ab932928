/** The OpenAPI 3.1 document of the REST door, made from the schemas that it enforces and answers by. */
import { z } from 'zod'
import { COMMANDS, type CommandName, requestSchema, responses } from '../../../shared/api/contract'
import { healthView } from '../../../shared/api/schemas/health'
import { labState, taskView } from '../../../shared/api/schemas/lab'
import { nodeView } from '../../../shared/api/schemas/node'
import { conditionSchema } from '../../../shared/formats/condition'
import { lookupView } from '../../../shared/request-path'
import type { Route } from './route'
import { errorBody, nodeBody } from './schemas'

type Json = Record<string, unknown>

/** Schemas that several responses share, by their names in the document. */
const NAMED = {
  Node: nodeBody,
  NodeView: nodeView,
  LookupView: lookupView,
  HealthView: healthView,
  LabState: labState,
  TaskView: taskView,
  Condition: conditionSchema,
  Snapshot: responses['snapshot.export']
}

/** Statuses of refusals, with what each stands for. */
const MEANINGS: Readonly<Record<number, string>> = {
  400: 'Malformed JSON, an unknown field, a value that does not fit (code 3)',
  401: 'No token, or a wrong one (code 16)',
  403: 'A host or an origin that is not allowed (code 7)',
  404: 'An unknown node, path or command (code 5)',
  409: 'It does not fit the state of the lab, or was broken off (codes 9 and 10)',
  428: 'It needs "confirm": true (code 9)',
  429: 'A body or a value that is too large, or too many streams (code 8)',
  500: 'A fault of the lab (code 13)',
  501: 'A method that the path does not have (code 12)',
  503: 'The node is down, or the ring cannot answer now (code 14)',
  504: 'No answer in time (code 4)'
}

const OF_NODES = [400, 401, 403, 404, 503]
const OF_KEYS = [...OF_NODES, 500]
const OF_COMMANDS = [400, 401, 403, 404, 409, 428, 429, 500, 503, 504]

/** The document for a table of routes. */
export function openApi(routes: readonly Route[], { version, hasLab }: { version: string; hasLab: boolean }): Json {
  const components = new Components()
  const paths: Record<string, Json> = {}
  for (const route of routes) {
    if (route.path === '/api/lab/{command}') continue
    const operations = (paths[route.path] ??= {})
    operations[route.method.toLowerCase()] = operation(route, components)
  }
  if (hasLab)
    for (const command of COMMANDS) paths[`/api/lab/${command}`] = { post: commandOperation(command, components) }
  return {
    openapi: '3.1.0',
    info: {
      title: 'Torus Lab',
      version,
      description: 'The routes of Torus, and the commands of the lab. docs/rest.md tells of both, and of the streams.'
    },
    security: [{ bearer: [] }, { header: [] }],
    paths,
    components: {
      schemas: components.schemas,
      securitySchemes: {
        bearer: { type: 'http', scheme: 'bearer' },
        header: { type: 'apiKey', in: 'header', name: 'x-auth-token' }
      }
    }
  }
}

function operation(route: Route, components: Components): Json {
  const { method, path, summary, need, query, body, answer } = route
  const name = nameOf(method, path)
  const asked =
    body?.schema === undefined
      ? {}
      : { requestBody: { required: true, ...content(components.add(`${name}Request`, body.schema, 'input')) } }
  const answered =
    'contentType' in answer
      ? { description: 'The text', content: { [answer.contentType]: { schema: { type: 'string' } } } }
      : { description: 'Done', ...content(components.add(`${name}Answer`, answer)) }
  const isKey = path.startsWith('/api/keys') || path.startsWith('/api/lookup')
  const usual = need === 'token' ? [400, 401, 403] : need === 'open' ? [400, 403] : isKey ? OF_KEYS : OF_NODES
  const statuses = body === undefined ? usual : [...usual, 429]
  return {
    operationId: name,
    summary,
    ...(need === 'open' ? { security: [] } : {}),
    parameters: [...pathParameters(path), ...queryParameters(query)],
    ...asked,
    responses: { 200: answered, ...refusals(statuses, components) }
  }
}

function commandOperation(command: CommandName, components: Components): Json {
  const name = command.replace(/\.(.)/, (_, letter: string) => letter.toUpperCase())
  const schema = requestSchema(command)
  // Without a body an empty request is read.
  const required = !schema.safeParse({}).success
  return {
    operationId: name,
    summary: `The lab's command ${command}`,
    requestBody: { required, ...content(components.add(`${name}Request`, schema, 'input')) },
    responses: {
      200: { description: 'Done', ...content(components.add(`${name}Answer`, responses[command])) },
      ...refusals(OF_COMMANDS, components)
    }
  }
}

function refusals(statuses: readonly number[], components: Components): Json {
  const error = content(components.add('Error', errorBody))
  return Object.fromEntries(statuses.map((status) => [status, { description: MEANINGS[status], ...error }]))
}

const content = (schema: Json): Json => ({ content: { 'application/json': { schema } } })

function pathParameters(path: string): Json[] {
  const name = /\{(\w+)\}/.exec(path)?.[1]
  if (name === undefined) return []
  const description = 'Percent-encoded; slashes may stand as they are'
  return [{ name, in: 'path', required: true, description, schema: { type: 'string' } }]
}

function queryParameters(query: z.ZodObject): Json[] {
  const { properties = {} } = z.toJSONSchema(query, { io: 'input' })
  return Object.entries(properties).map(([name, schema]) => ({ name, in: 'query', required: false, schema }))
}

/** `getApiNodeInfo`. */
function nameOf(method: string, path: string): string {
  const words = path.split(/[^A-Za-z]+/).filter((word) => word !== '')
  return method.toLowerCase() + words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join('')
}

/** The schemas of the document, each under one name. */
class Components {
  readonly schemas: Record<string, unknown> = {}
  readonly #shared = z.registry<{ id: string }>()

  constructor() {
    for (const [id, schema] of Object.entries(NAMED)) this.#shared.add(schema, { id })
    const { schemas } = z.toJSONSchema(this.#shared, { uri: refOf })
    for (const [id, schema] of Object.entries(schemas)) this.schemas[id] = bare(schema)
  }

  /** Puts a schema under `name` unless it is there, and gives the reference to it. */
  add(name: string, schema: z.ZodType, io: 'input' | 'output' = 'output'): Json {
    const own = this.#shared.get(schema)
    if (own !== undefined) return { $ref: refOf(own.id) }
    this.schemas[name] ??= this.#convert(name, schema, io)
    return { $ref: refOf(name) }
  }

  #convert(name: string, schema: z.ZodType, io: 'input' | 'output'): unknown {
    const registry = z.registry<{ id: string }>()
    // What is asked is described by itself: it differs from what is answered where there are defaults.
    if (io === 'output') for (const [id, one] of Object.entries(NAMED)) registry.add(one, { id })
    // What contains itself needs a name, and is the same both ways.
    if (io === 'input') registry.add(conditionSchema, { id: 'Condition' })
    registry.add(schema, { id: name })
    return bare(z.toJSONSchema(registry, { uri: refOf, io }).schemas[name])
  }
}

const refOf = (name: string): string => `#/components/schemas/${name}`

/** A part of the document has its dialect and its name from the document. */
function bare(schema: unknown): unknown {
  const { $schema: _dialect, $id: _name, ...rest } = schema as Json
  return rest
}
