/** The rooms of src/, and a rule for the linter that keeps their imports pointing down. ARCHITECTURE.md says why. */
import { dirname, relative, resolve, sep } from 'node:path'

/** Packages that a room does without, and what to do instead. */
const ELECTRON = [/^electron(\/|$)/, 'Electron belongs to src/main/shell and the preload: hand in what is needed.']
const NEW_NODE = [/^node:(sqlite|sea|test)/, 'main and host run on Node 18.15 too: use a library from package.json.']
const ALL = [/./, 'the protocol core takes a Transport, Clock, Random or Store (chord/ports.ts) and no package.']
const SYSTEM = [/^(node:|electron|@grpc|ws$)/, 'take a Transport, Clock, Random or Handler (chord/ports.ts).']
const NOT_ANYWHERE = [/^(node:|electron|@grpc|ws$|react)/, 'src/shared runs anywhere: plain data and zod only.']
const NOT_SANDBOXED = [/^(node:|@grpc|ws$|zod)/, 'a sandboxed preload has no Node: ask main through the door.']
const NOT_IN_WINDOW = [/^(node:|electron|@grpc|ws$)/, 'the window has no Node: call the lab through its LabDoor.']

/** Each room with the rooms that it may import and the packages that it may not. A new one stands below all that it imports. */
export const ROOMS = {
  shared: { imports: [], bans: [NOT_ANYWHERE] },
  preload: { imports: ['shared'], bans: [NOT_SANDBOXED] },
  renderer: { imports: ['shared'], bans: [NOT_IN_WINDOW] },
  files: inMain('shared'),
  chord: { ...inMain('shared'), bans: [ALL] },
  faults: { ...inMain('shared', 'chord'), bans: [SYSTEM] },
  store: inMain('shared', 'chord'),
  rpc: inMain('shared', 'chord'),
  torus: inMain('shared', 'chord', 'rpc'),
  recorder: inMain('shared', 'files'),
  sim: inMain('shared', 'chord', 'faults', 'store', 'rpc'),
  host: inMain('shared', 'files', 'chord', 'faults', 'store', 'rpc', 'torus', 'recorder'),
  scenario: inMain('shared', 'files', 'chord', 'faults', 'recorder', 'sim', 'host'),
  cluster: inMain(
    ...['shared', 'files', 'chord', 'faults', 'store', 'rpc', 'torus', 'recorder', 'sim', 'host', 'scenario']
  ),
  door: inMain('shared', 'files'),
  gateway: inMain('shared', 'files', 'door'),
  shell: { ...inMain('shared', 'files', 'door'), bans: [NEW_NODE] },
  cli: inMain(
    ...['shared', 'files', 'chord', 'store', 'rpc', 'torus', 'sim', 'host', 'scenario', 'cluster', 'door', 'gateway']
  )
}

function inMain(...imports) {
  return { imports, bans: [ELECTRON, NEW_NODE] }
}

/** The room of a path below the root; null for files of no room: the composition root, and all outside of src/. */
function roomOf(path) {
  const [top, next, below] = path.split(sep)
  if (top !== 'src') return null
  if (next !== 'main') return next
  return below === undefined || !below.includes('.') ? below : null
}

/** What is wrong with an import of `source` in the file at `path`, both below the root; null when nothing is. */
function objection(path, source) {
  const own = roomOf(path)
  const room = ROOMS[own]
  if (room === undefined) return null
  if (!source.startsWith('.')) return room.bans.find(([packages]) => packages.test(source))?.[1] ?? null
  const target = relative('.', resolve(dirname(path), source))
  const other = roomOf(target)
  if (other === own || !target.startsWith(`src${sep}`) || room.imports.includes(other)) return null
  const below = room.imports.length === 0 ? 'nothing else of ours' : room.imports.join(', ')
  return `imports point down only: ${own} may import ${below}. Take what is needed as an argument.`
}

const imports = {
  create(context) {
    const path = relative(context.cwd, context.filename)
    const check = (node) => {
      const source = node.source?.value
      const message = typeof source === 'string' ? objection(path, source) : null
      if (message !== null) context.report({ node, message })
    }
    return {
      ImportDeclaration: check,
      ImportExpression: check,
      ExportNamedDeclaration: check,
      ExportAllDeclaration: check
    }
  }
}

export default { meta: { name: 'rooms' }, rules: { imports } }
