/** The bundled scenarios, on real nodes and in the simulator. Both must reach the same verdict. */
import { readdirSync, readFileSync } from 'node:fs'
import { afterEach, describe, expect, test } from 'vitest'
import { readScenario } from '../../scenario/read'
import { playOnLab, playSimulated } from '../../cli/commands/scenario-run'
import type { Lab } from '../lab'
import { labClient } from '../lab-client'
import { inlineLab } from './testing'

const FOLDER = new URL('../../../../resources/scenarios/', import.meta.url)
const FILES = readdirSync(FOLDER).filter((file) => file.endsWith('.jsonc'))
const textOf = (file: string): string => readFileSync(new URL(file, FOLDER), 'utf8')

let lab: Lab | null = null
afterEach(async () => {
  await lab?.close()
  lab = null
})

describe.each(FILES)('%s', (file) => {
  test('passes in the simulator, with three seeds', async () => {
    const scenario = readScenario(textOf(file))
    for (const seed of [1, 2, 3]) {
      const { failures } = await playSimulated({ ...scenario, seed }, file)
      expect({ seed, failures }).toEqual({ seed, failures: [] })
    }
  })

  test('passes on real nodes', async () => {
    lab = inlineLab()
    const { failures, outcome } = await playOnLab(labClient(lab), readScenario(textOf(file)), file)
    expect({ failures, outcome }).toEqual({ failures: [], outcome: 'passed' })
    expect(lab.model.faults).toEqual([])
  })
})
