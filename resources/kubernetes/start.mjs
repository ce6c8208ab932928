// Starts a pod's node: `torus-lab node` with the given arguments plus contacts to join through. Pod 0 starts a new ring if no
// pod is ready; in every other case a pod, including a restarted pod 0, joins the ready ones.
import { lookup } from 'node:dns/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'

/** How many contacts a joining node gets. */
const CONTACTS = 3
/** StatefulSet pods are numbered from 0; this many names are tried. */
const MAX_PODS = 256

/** Resolves a name; empty if DNS says that it has no addresses. Rejects if DNS is unreachable. */
async function addressesOf(name) {
  try {
    return (await lookup(name, { all: true })).map(({ address }) => address)
  } catch (cause) {
    if (cause.code === 'ENOTFOUND') return []
    throw cause
  }
}

/**
 * The pod's contacts: names of ready pods, none if it should start the ring, or null if it must wait for other pods.
 * `addresses` resolves a name.
 */
export async function contactsOf({ pod, domain, readyService }, addresses = addressesOf) {
  const own = new Set(await addresses(`${pod}.${domain}`))
  const ready = new Set((await addresses(readyService)).filter((address) => !own.has(address)))
  if (ready.size === 0) return pod.endsWith('-0') ? [] : null
  const set = pod.slice(0, pod.lastIndexOf('-'))
  const contacts = []
  for (let index = 0; index < MAX_PODS && contacts.length < Math.min(CONTACTS, ready.size); index++) {
    const name = `${set}-${index}.${domain}`
    if ((await addresses(name)).some((address) => ready.has(address))) contacts.push(name)
  }
  // A ready address without a name belongs to a pod that has just stopped.
  return contacts.length === 0 ? null : contacts
}

/** Polls `find` every second until it returns contacts. Logs the reason for waiting whenever it changes. */
export async function waitForContacts(
  place,
  { find = contactsOf, sleep = () => pause(1000), print = console.error } = {}
) {
  for (let lastLogged = ''; ; await sleep()) {
    let reason = `waiting for a node that is ready: ${place.readyService}`
    try {
      const contacts = await find(place)
      if (contacts !== null) return contacts
    } catch (cause) {
      reason = `names cannot be looked up: ${cause.message}`
    }
    if (reason !== lastLogged) print(reason)
    lastLogged = reason
  }
}

async function main() {
  const { POD_NAME: pod, RING_DOMAIN: domain, READY_SERVICE: readyService, RING_PORT: port } = process.env
  // PID 1 in a container receives only the signals that it has handlers for.
  const stop = () => process.exit(0)
  process.on('SIGTERM', stop)
  const contacts = await waitForContacts({ pod, domain, readyService })
  process.off('SIGTERM', stop)
  const join = contacts.length === 0 ? [] : ['--join', ...contacts.map((name) => `${name}:${port}`)]
  process.argv.splice(2, Infinity, 'node', ...process.argv.slice(2), ...join)
  await import(new URL('../../out/main/cli.cjs', import.meta.url).href)
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) await main()
