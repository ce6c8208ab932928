/** A REST route as data: its request, its response and its handler. */
import type { z } from 'zod'
import type { Id } from '../../../shared/ring/ids'
import type { Need } from './access'

/** A request that passed every check. */
export interface Call {
  /** The node whose dedicated port was called, or null for the shared port. */
  readonly node: Id | null
  /** The decoded value of `{…}` in the path; it may contain slashes. */
  readonly parameter: string
  readonly query: Readonly<Record<string, string | undefined>>
  /** The parsed body; undefined if the route takes none. */
  readonly body: unknown
}

export interface Route {
  readonly method: 'GET' | 'POST' | 'DELETE'
  /** In OpenAPI syntax, with at most one `{parameter}`, at the end. */
  readonly path: string
  readonly need: Need
  /** Whether a request waits for the first ring to start. Torus's routes always do. */
  readonly needsRing?: (parameter: string) => boolean
  readonly summary: string
  readonly query: z.ZodObject
  readonly body?: {
    /** Undefined if the handler validates the body itself. */
    readonly schema?: z.ZodType
    /** The size limit of the body, given the path parameter. */
    readonly limitBytes: (parameter: string) => number
  }
  /** The schema of a successful response for the OpenAPI document, or the content type of a text response. */
  readonly answer: z.ZodType | { readonly contentType: string }
  run(call: Call): unknown
}

/** The matching route, or else the methods that the path supports. */
export type Match = { route: Route; parameter: string } | { methods: string[] }

/** Finds the route for a raw request path without its query. Throws URIError on a bad escape. */
export function matchRoute(routes: readonly Route[], method: string, path: string): Match {
  const methods: string[] = []
  for (const route of routes) {
    const parameter = parameterOf(route.path, path)
    if (parameter === null) continue
    if (route.method === method || (route.method === 'GET' && method === 'HEAD'))
      return { route, parameter: decodeURIComponent(parameter) }
    methods.push(route.method)
  }
  return { methods }
}

function parameterOf(pattern: string, path: string): string | null {
  const brace = pattern.indexOf('{')
  if (brace < 0) return pattern === path ? '' : null
  return path.startsWith(pattern.slice(0, brace)) ? path.slice(brace) : null
}
