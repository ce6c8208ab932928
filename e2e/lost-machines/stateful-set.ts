/**
 * Imitates the StatefulSet controller, the kubelet and cluster DNS for resources/kubernetes/ring. The command, the
 * environment, the probe and the order of the pods come from the manifest.
 */
import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, vi } from 'vitest'
import { parse } from 'yaml'
import { ROOT, type Running } from '../harness/process'
import { type Machines, OPERATOR, outcomeOf } from './machines'
import { WAIT } from './ring'

interface Container {
  readonly command: string[]
  readonly args: string[]
  readonly env: { readonly name: string; readonly value?: string }[]
  readonly readinessProbe: { readonly grpc: { readonly port: number; readonly service: string } }
}

interface Spec {
  readonly podManagementPolicy: string
  readonly template: { readonly spec: { readonly containers: [Container] } }
}

const FOLDER = join(ROOT, 'resources/kubernetes')
const { spec } = parse(readFileSync(join(FOLDER, 'ring/statefulset.yaml'), 'utf8')) as { spec: Spec }
const [CONTAINER] = spec.template.spec.containers

const expand = (text: string, env: Record<string, string>): string =>
  text.replaceAll(/\$\((\w+)\)/g, (_, name: string) => env[name] ?? '')

function environmentOf(pod: number): Record<string, string> {
  const env: Record<string, string> = { POD_NAME: `torus-lab-${pod}`, POD_NAMESPACE: 'default' }
  for (const { name, value } of CONTAINER.env) if (value !== undefined) env[name] = expand(value, env)
  return env
}

const nameOf = (pod: number): string => expand('$(POD_NAME).$(RING_DOMAIN)', environmentOf(pod))

/** The address of a pod's node. */
export const podAddress = (pod: number): string => `${nameOf(pod)}:${CONTAINER.readinessProbe.grpc.port}`

export class StatefulSet {
  readonly #machines: Machines
  readonly #secretFile: string
  readonly #count: number
  /** The machine of each pod that is ready. */
  readonly #ready = new Map<number, string>()
  #nextMachine = 0

  constructor(machines: Machines, secretFile: string, count: number) {
    // The order that `reconcile` imitates, and the service that health.mjs asks for.
    expect([spec.podManagementPolicy, CONTAINER.readinessProbe.grpc.service]).toEqual(['OrderedReady', 'ready'])
    this.#machines = machines
    this.#secretFile = secretFile
    this.#count = count
  }

  /** Creates the missing pods on new machines, each only once all pods before it are ready. */
  async reconcile(): Promise<void> {
    for (let pod = 0; pod < this.#count; pod++) {
      if (this.#ready.has(pod)) continue
      const machine = `m${this.#nextMachine++}`
      this.#machines.setName(nameOf(pod), [machine])
      let container = this.#startContainer(pod, machine)
      await vi.waitFor(async () => {
        if (container.child.exitCode !== null) container = this.#startContainer(pod, machine)
        const probe = [process.execPath, join(FOLDER, 'health.mjs'), podAddress(pod)]
        expect((await outcomeOf(this.#machines.start(OPERATOR, probe))).code, container.output()).toBe(0)
      }, WAIT)
      this.#ready.set(pod, machine)
      this.#publishReady()
    }
  }

  /** The machines of these pods vanish at the same moment, and the pods are then deleted. */
  async lose(pods: readonly number[]): Promise<void> {
    await Promise.all(pods.map((pod) => this.#machines.switchOff(this.#ready.get(pod) as string)))
    for (const pod of pods) {
      this.#ready.delete(pod)
      this.#machines.setName(nameOf(pod), [])
    }
    this.#publishReady()
  }

  #publishReady(): void {
    this.#machines.setName(environmentOf(0)['READY_SERVICE'] as string, [...this.#ready.values()])
  }

  #startContainer(pod: number, machine: string): Running {
    const env = environmentOf(pod)
    const volume = join(this.#machines.folder, `volume-${pod}`)
    mkdirSync(volume, { recursive: true })
    const words = [...CONTAINER.command, ...CONTAINER.args].map((word) =>
      expand(word, env)
        .replace(/^node$/, process.execPath)
        .replace(/^\/app\//, `${ROOT}/`)
        .replace('=/data/', `=${volume}/`)
        .replace('=/secrets/ring/secret', `=${this.#secretFile}`)
    )
    return this.#machines.start(machine, words, env)
  }
}
