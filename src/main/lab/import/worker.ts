/** Entry point of the worker thread that parses one text or runs one fork, and then ends. */
import { parentPort } from 'node:worker_threads'
import { serveJobs } from './jobs'

if (parentPort === null) throw new Error('reader has no parent: it is started by the lab')
serveJobs(parentPort)
