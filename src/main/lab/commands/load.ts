/** Commands that start and stop a workload. */
import type { Consistency } from '../../../shared/ring/consistency'
import type { RaftAnswer } from '../../../shared/model/services/raft'
import { plural } from '../../../shared/util/words'
import { failureOf, LabFailure } from '../../host/protocol/failure'
import { RaftLoad, groupRefusal } from '../../scenario/load/raft-load'
import { LoadRun, type LoadWorld } from '../../scenario/load/load-run'
import type { Commands } from './types'
import type { LabContext } from '../lab-context'
import { unusedNumber } from '../load-number'
import { findServingNode } from '../node-lookup'
import { watchIncidents } from '../state/incidents'
import { sleep } from '../../util/timers'

export function loadCommandsOf(lab: LabContext): Commands<'load'> {
  const { model, load, signal } = lab
  const checkIdle = (): void => {
    if (load.run !== null) throw new LabFailure('conflict', 'load is already running')
  }

  return {
    'load.start': async (request) => {
      checkIdle()
      const { get, put, delete: remove } = request.mix
      if (get + put + remove === 0) throw new LabFailure('invalid', 'request mix is empty: 0')
      const from = (request.from ?? []).map((text) => findServingNode(model.nodes, text).id)
      if (!model.live().some(({ state }) => state === 'running')) throw new LabFailure('conflict', 'no node is running')
      const targetsGroup = request.asks === 'group'
      const refusal = targetsGroup ? groupRefusal(model.live(), request) : null
      if (refusal !== null) throw new LabFailure('conflict', refusal)
      const text = `load on ${plural(request.keys, targetsGroup ? 'setting' : 'key')}, ${request.inFlight} in flight`
      const unused = await unusedNumber(lab, load.lastNumber + 1, request.asks, from[0])
      // Another load may have started meanwhile.
      checkIdle()
      load.lastNumber = unused ?? load.lastNumber
      return lab.act('load.start', text, from, () => {
        // If the names in use are unknown, the time is a number that no earlier load had.
        const identity = { number: unused ?? Math.floor(lab.timers.wall()), startedAtMs: model.atMs() }
        const group = targetsGroup ? groupOf(lab) : null
        const incidents = watchIncidents(model)
        const world = { ...worldOf(lab, group, request.consistency), incidents: incidents.list }
        const run = new LoadRun(world, { ...request, from }, identity, (view) => model.setWorkload(view))
        const stop = (): void => run.stop()
        signal?.addEventListener('abort', stop)
        load.run = run
        void run.ended.finally(() => {
          load.run = null
          signal?.removeEventListener('abort', stop)
          incidents.stop()
          // Best effort: delete the settings that the load wrote.
          group?.clear().catch(() => undefined)
        })
        model.setWorkload(run.view())
        return Promise.resolve({ workload: run.view() })
      })
    },
    'load.stop': () => {
      const { run } = load
      if (run === null) throw new LabFailure('not-found', 'no load is running')
      return lab.act('load.stop', 'stop the load', [], async () => {
        run.stop()
        await run.ended
        return { workload: model.workload ?? run.view('stopped') }
      })
    }
  }
}

function groupOf(lab: LabContext): RaftLoad {
  return new RaftLoad(
    () => lab.model.live(),
    async (node, order) => {
      const { answer } = await lab.host.call('order', { node, order: { service: 'raft', order } })
      return answer as RaftAnswer
    }
  )
}

/**
 * Runs the workload on real nodes in real time. With `group`, requests go to that Raft group's settings, not to keys.
 */
function worldOf(lab: LabContext, group: RaftLoad | null, wanted?: Consistency): LoadWorld {
  const { writes, reads } = lab.settingsFile.view().kept
  return {
    now: () => lab.timers.now(),
    nodeNow: () => lab.model.nodeTime.now(),
    pause: (ms) => sleep(lab.timers, ms),
    request: async (from, op, key, data) => {
      const value = data === null ? null : ({ encoding: 'utf8', data } as const)
      const consistency = wanted ?? (op === 'get' ? reads : writes)
      try {
        if (group !== null) return { code: null, value: await group.request(from, op, key, data) }
        const reply = await lab.host.call('request', { from, op, key, id: null, value, ttlMs: 0, consistency })
        return { code: reply.failure?.code ?? null, value: reply.value?.data ?? null }
      } catch (cause) {
        return { code: failureOf(cause).code, value: null }
      }
    }
  }
}
