/** The entry point of a thread of `measure`. It plays one run at a time. */
import { parentPort } from 'node:worker_threads'
import type { Scenario } from '../../../shared/formats/scenario'
import { measureRun } from './run'

parentPort?.on('message', (scenario: Scenario) => void measureRun(scenario).then((run) => parentPort?.postMessage(run)))
