/** The modules of src/, and a lint rule that keeps their imports pointing down. ARCHITECTURE.md explains the layers. */
import { dirname, relative, resolve, sep } from 'node:path'

/** Packages that a module may not import, and what to do instead. */
const ELECTRON = [/^electron(\/|$)/, 'Electron belongs to src/main/desktop and the preload: pass in what is needed.']
const ALL = [/./, 'the protocol core takes a Transport, Clock, Random or Store (chord/ports.ts) and no package.']
const SYSTEM = [/^(node:|electron|@grpc|ws$)/, 'take a Transport, Clock, Random or Handler (chord/ports.ts).']
const NOT_ANYWHERE = [/^(node:|electron|@grpc|ws$|react)/, 'src/shared runs anywhere: plain data and zod only.']
const NOT_SANDBOXED = [/^(node:|@grpc|ws$|zod)/, 'a sandboxed preload has no Node: call the main process over IPC.']
const NOT_IN_BROWSER = [
  /^(node:|electron|@grpc|ws$)/,
  'a Web Worker has no Node: take what is needed from the Platform.'
]
const NOT_IN_WINDOW = [/^(node:|electron|@grpc|ws$)/, 'the window has no Node: call the lab through its LabConnection.']

/** Each module with the modules that it may import and the packages that it may not. It is listed after all that it imports. */
export const MODULES = {
  shared: { imports: [], bans: [NOT_ANYWHERE] },
  preload: { imports: ['shared'], bans: [NOT_SANDBOXED] },
  renderer: { imports: ['shared'], bans: [NOT_IN_WINDOW] },
  util: inMain(''),
  chord: { ...inMain(''), bans: [ALL] },
  store: inMain('util chord'),
  faults: { ...inMain('chord'), bans: [SYSTEM] },
  rpc: inMain('util chord'),
  sim: inMain('util chord store faults rpc'),
  invariants: inMain(''),
  'model-check': inMain('chord invariants'),
  interop: inMain('chord rpc'),
  recorder: inMain('util'),
  scenario: inMain('util chord faults rpc invariants model-check recorder'),
  host: inMain('util chord store faults rpc interop recorder'),
  cluster: inMain('util chord rpc recorder host'),
  lab: inMain('util chord store faults rpc sim invariants interop recorder scenario host cluster'),
  verify: inMain('util chord store faults rpc sim invariants scenario lab'),
  programs: inMain('util chord faults rpc recorder scenario host lab'),
  startup: inMain('util'),
  api: inMain('startup'),
  gateway: inMain('util recorder startup api'),
  desktop: { ...inMain('util startup api'), bans: [] },
  web: { ...inMain('util host lab programs api'), bans: [NOT_IN_BROWSER] },
  cli: inMain(
    'util chord store rpc sim invariants model-check interop scenario host cluster lab verify programs startup api gateway'
  )
}

function inMain(imports) {
  return { imports: `shared ${imports}`.trim().split(' '), bans: [ELECTRON] }
}

/** The layers of src/renderer, lowest first. A layer may import only those before it. */
export const WINDOW_LAYERS = ['ui', 'state', 'picture', 'actions', 'widgets', 'features', 'app']

/** The folders that are layered inside, lowest first. The files beside a folder's layers are on top of them all. */
export const FOLDER_LAYERS = {
  'src/shared': 'util ring model recording programs formats api wording summary narration walkthrough lessons'.split(
    ' '
  ),
  'src/main/host': 'protocol time metrics keys data load platform nodes reporting lifecycle'.split(' '),
  'src/main/cluster': ['thread', 'observer', 'remote', 'pool'],
  'src/renderer/state': ['model', 'text', 'window', 'queries', 'stage']
}

/** What is wrong with an import between two layers of one folder; null when nothing is. */
function layerObjection(path, target) {
  for (const [folder, layers] of Object.entries(FOLDER_LAYERS)) {
    const [own, other] = [path, target].map((file) => relative(folder, file).split(sep))
    if (own[0] === '..' || other[0] === '..' || own.length === 1) continue
    if (!layers.includes(own[0])) return `unknown layer of ${folder}: ${own[0]} (one of ${layers.join(', ')})`
    if (other.length === 1 || layers.indexOf(other[0]) > layers.indexOf(own[0]))
      return `imports point down only: ${own[0]} may not import ${other[0]}. Take what is needed as an argument.`
  }
  return null
}

/** The features that build on other features. All others are independent, and `app` combines them. */
export const FEATURE_IMPORTS = {
  editor: ['programs'],
  load: ['statistics', 'raft'],
  programs: ['walkthrough'],
  scenarios: ['lessons']
}

/** The layer and feature of a path in src/renderer. The entry point beside the layers belongs to `app`. */
function windowPartOf(path) {
  const [, , layer, feature] = path.split(sep)
  return feature === undefined ? { layer: 'app' } : { layer, feature: layer === 'features' ? feature : undefined }
}

/** What is wrong with an import between two files of src/renderer; null when nothing is. */
function windowObjection(path, target) {
  const [own, other] = [windowPartOf(path), windowPartOf(target)]
  const rank = WINDOW_LAYERS.indexOf(own.layer)
  if (rank < 0) return `unknown layer of the window: ${own.layer} (one of ${WINDOW_LAYERS.join(', ')})`
  if (WINDOW_LAYERS.indexOf(other.layer) > rank)
    return `imports point down only: ${own.layer} may not import ${other.layer}. Take what is needed as a prop.`
  if (own.feature === undefined || other.feature === undefined || own.feature === other.feature) return null
  if (FEATURE_IMPORTS[own.feature]?.includes(other.feature)) return null
  return `features are independent: ${own.feature} may not import ${other.feature}. Move shared code to a lower layer.`
}

/** The code that decides whether a student's program passes, and the code that only words the result. */
const VERDICTS = /^src.main.programs.(judge.|situations.|driver\.ts)/
const WORDING = /^src.main.programs.explain./

/** The code that runs from a seed, and the files in its modules that only a real lab uses, or that only hash. */
const SEEDED = /^src.main.(store|sim|invariants|model-check|scenario|host|lab|verify)\b/
const USES_CRYPTO = /^src.main.(store.(open-store|encrypted-disk|record-codec)|host.platform.secure-random)\.ts$/

/** The module of a path below the root; null for the composition root and for files outside src/. */
function moduleOf(path) {
  const [top, next, below] = path.split(sep)
  if (top !== 'src') return null
  if (next !== 'main') return next
  return below === undefined || !below.includes('.') ? below : null
}

/** What is wrong with an import of `source` in the file at `path`, both below the root; null when nothing is. */
function objection(path, source) {
  const own = moduleOf(path)
  if (own === null) return null
  const rules = MODULES[own]
  if (rules === undefined) return `unknown module: ${own}. Add it to scripts/lint/layers.mjs.`
  if (/^(node:)?crypto$/.test(source) && SEEDED.test(path) && !USES_CRYPTO.test(path))
    return 'this code also runs from a seed: take the randomness as an argument.'
  if (!source.startsWith('.')) return rules.bans.find(([packages]) => packages.test(source))?.[1] ?? null
  const target = relative('.', resolve(dirname(path), source))
  if (!target.startsWith(`src${sep}`)) return null
  if (target.split(sep).includes('test')) return 'product code does not import test support.'
  const misplaced = layerObjection(path, target)
  if (misplaced !== null) return misplaced
  if (own === 'renderer' && moduleOf(target) === own) return windowObjection(path, target)
  if (VERDICTS.test(path) && WORDING.test(target))
    return 'a verdict does not depend on its wording: return a Violation.'
  const allowed = [own, ...rules.imports]
  if (allowed.includes(moduleOf(target))) return null
  const below = rules.imports.length === 0 ? 'nothing else of ours' : rules.imports.join(', ')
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

export default { meta: { name: 'layers' }, rules: { imports } }
