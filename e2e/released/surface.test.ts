/**
 * The current build must offer everything that a release offered. Each folder beside this file lists the surface of one
 * released commit and is never edited; `TORUS_LAB_PIN=<commit>` writes the folder of a new release.
 */
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { z } from 'zod'
import type { Lab } from '../../src/main/lab/lab'
import { ok, settled } from '../../src/main/lab/test/testing'
import { lessonSchema } from '../../src/shared/formats/lesson'
import { scenarioSchema } from '../../src/shared/formats/scenario'
import { httpRequest, type RestOfLab, restOf, ring } from '../api/rest-harness'
import { flagFacts, formatFacts, type JsonSchema, metricFacts, type OpenApi, openApiFacts, protoFacts } from './surface'

const newRelease = process.env['TORUS_LAB_PIN']
const releases = readdirSync(import.meta.dirname).filter((name) => /^[0-9a-f]{7}$/.test(name))

/** The metrics of the trace exporter exist only when it has a collector. */
const collector = createServer((request, response) => request.resume().on('end', () => response.end('{}')))
let lab: Lab
let api: RestOfLab
beforeAll(async () => {
  lab = ring()
  await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve))
  api = await restOf(lab, { otlp: `http://127.0.0.1:${(collector.address() as AddressInfo).port}` })
  await ok(lab, 'lab.start', { count: 3, sampleKeys: 5 })
  await settled(lab, 3)
})
afterAll(async () => {
  await api.rest.close()
  await lab.close()
  collector.close()
})

const inputSchema = (schema: z.ZodType) => z.toJSONSchema(schema, { io: 'input' }) as JsonSchema

const surfaces: Record<string, (pinned: string[] | null) => Promise<string[]> | string[]> = {
  openapi: async (pinned) => {
    const { json } = await httpRequest(api.port, 'GET', '/openapi.json')
    return openApiFacts(json as OpenApi, (name) => pinned?.includes(`schema ${name}`) ?? true)
  },
  metrics: async () => metricFacts((await httpRequest(api.port, 'GET', '/metrics')).text),
  scenario: () => formatFacts('scenario', inputSchema(scenarioSchema)),
  lesson: () => formatFacts('lesson', inputSchema(lessonSchema)),
  proto: protoFacts,
  flags: () => flagFacts()
}

test.each(Object.entries(surfaces))('the released %s surface is still there', async (name, factsOf) => {
  const fileOf = (release: string) => join(import.meta.dirname, release, `${name}.txt`)
  if (newRelease !== undefined) {
    mkdirSync(join(import.meta.dirname, newRelease), { recursive: true })
    writeFileSync(fileOf(newRelease), `${[...new Set(await factsOf(null))].sort().join('\n')}\n`, { flag: 'wx' })
  }
  expect(newRelease ?? releases[0]).toBeDefined()
  for (const release of releases) {
    const pinned = readFileSync(fileOf(release), 'utf8').trimEnd().split('\n')
    const current = new Set(await factsOf(pinned))
    const missing = pinned.filter((fact) => !current.has(fact))
    expect(missing, `released in ${release}`).toEqual([])
  }
})
