/** Builds the lab as one HTML file, with and without the Python editor: scripts, styles, fonts and licenses, all inline. */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { relative } from 'node:path'
import react from '@vitejs/plugin-react'
import { build } from 'vite'
import { BROWSERS } from './browsers.mjs'
import { ROOT, inRoot } from './project.mjs'
import { pyodideLicense, pythonFiles } from './pyodide.mjs'

const WINDOW = inRoot('src/renderer/main.tsx')
const LICENSES = 'licenses.json'
/** Otherwise zod tries `new Function` as the first schema is defined, which the policy reports as a violation. */
const NO_EVAL = 'globalThis.__zod_globalConfig = { jitless: true };'

/** Fails the build if the bundle reaches Node or gRPC, and shows the chain of imports that does. */
function browserOnly() {
  const banned = new Set()
  return {
    name: 'browser-only',
    enforce: 'pre',
    resolveId(source) {
      if (!isBuiltin(source) && !source.startsWith('@grpc/')) return null
      banned.add(source)
      return { id: source, external: true }
    },
    generateBundle() {
      const problems = [...this.getModuleIds()].flatMap((id) =>
        (this.getModuleInfo(id)?.importedIds ?? [])
          .filter((source) => banned.has(source))
          .map((source) => [source, ...chainTo(this, id)].join(' <- '))
      )
      if (problems.length === 0) return
      const advice = 'Take what is needed from the Platform, or give the module a .web.ts sibling.'
      this.error(`a browser has neither Node nor gRPC. ${advice}\n${problems.join('\n')}`)
    }
  }
}

/** Fails the build if the window reaches zod. It parses nothing, and the library would use 3 % of the page's size limit. */
const noSchemas = {
  name: 'no-schemas',
  generateBundle() {
    const zod = [...this.getModuleIds()].find((id) => id.includes('/node_modules/zod/'))
    if (zod === undefined) return
    const advice = 'Use `import type`, or move the helper out of the module that defines schemas.'
    this.error(`the window must not import zod. ${advice}\n${chainTo(this, zod).join(' <- ')}`)
  }
}

/** The shortest chain of importers from a module up to the entry point. */
function chainTo(context, id) {
  const chains = new Map([[id, [id]]])
  for (const [at, chain] of chains) {
    const { isEntry, importers } = context.getModuleInfo(at)
    if (isEntry) return chain.map((file) => relative(ROOT, file))
    for (const importer of importers) if (!chains.has(importer)) chains.set(importer, [...chain, importer])
  }
  return [relative(ROOT, id)]
}

/** Keeps only the Latin subset of each font; the others would add a third to the file. System fonts fill in. */
const latinFonts = {
  name: 'latin-fonts',
  enforce: 'pre',
  transform: (css, id) =>
    id.includes('@fontsource') && id.endsWith('.css')
      ? css.replace(/@font-face\s*{[^}]*}/g, (face) => (face.includes('-latin-wght-') ? face : ''))
      : null
}

const isPyodide = (id) => id?.includes('/node_modules/pyodide/') === true

const embeddedPyodide = {
  name: 'embedded-pyodide',
  enforce: 'pre',
  // It imports these only when it runs in Node.
  resolveId: (source, importer) =>
    isPyodide(importer) && /^(node:|ws$)/.test(source) ? { id: source, external: true } : null,
  // Otherwise Vite inlines a second copy of the interpreter.
  transform: (code, id) => (isPyodide(id) ? code.replaceAll('import.meta.url', '"embedded://python/"') : null)
}

/**
 * Bundles an entry point for a browser, preferring `x.web.ts` to `x.ts`, and the `preferred` extensions to both. Returns its
 * script, styles and licenses.
 */
export async function bundle(entry, define = {}, preferred = []) {
  const { output } = await build({
    root: ROOT,
    configFile: false,
    publicDir: false,
    logLevel: 'warn',
    plugins: [embeddedPyodide, browserOnly(), latinFonts, react(), entry === WINDOW && noSchemas],
    define: { 'process.env.NODE_ENV': '"production"', ...define },
    resolve: { extensions: [...preferred, '.web.ts', '.ts', '.tsx', '.mjs', '.js', '.json'] },
    build: {
      write: false,
      target: BROWSERS,
      license: { fileName: LICENSES },
      assetsInlineLimit: () => true,
      cssCodeSplit: false,
      modulePreload: false,
      reportCompressedSize: false,
      chunkSizeWarningLimit: Infinity,
      // A page from file:// cannot start a module worker.
      rollupOptions: {
        input: entry,
        // Pyodide has code for eval and CommonJS, which never runs here.
        onLog: (level, log, report) => isPyodide(log.id) || report(level, log),
        transform: { define: { 'import.meta': '{}' } },
        output: { format: 'iife', intro: NO_EVAL }
      }
    }
  })
  const text = (ending) => String(output.find(({ fileName }) => fileName.endsWith(ending))?.source ?? '')
  return { script: output[0].code, styles: text('.css'), licenses: JSON.parse(text(LICENSES) || '[]') }
}

/**
 * The page may run its own script and style, and start workers from blobs. It may not connect anywhere. Python needs
 * WebAssembly, and CodeMirror writes its own styles.
 */
function policy(script, styles, hasEditor) {
  const hashOf = (text) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`
  return [
    "default-src 'none'",
    `script-src ${hashOf(script)}${hasEditor ? " 'wasm-unsafe-eval'" : ''}`,
    `style-src ${hasEditor ? "'unsafe-inline'" : hashOf(styles)}`,
    'worker-src blob:',
    'img-src data: blob:',
    'font-src data:',
    "base-uri 'none'",
    "form-action 'none'"
  ].join('; ')
}

function licenseComment(licenses) {
  const unique = new Map(licenses.map((one) => [`${one.name} ${one.version} (${one.identifier})`, one.text ?? '']))
  // Packages with the same text share it, and similar texts adjoin so that they compress well.
  const shared = [...Map.groupBy(unique.keys(), (name) => unique.get(name).trim())]
    .sort(([a], [b]) => a.length - b.length)
    .map(([text, names]) => [names.join('\n'), text])
  const parts = [['Torus Lab', readFileSync(inRoot('LICENSE'), 'utf8')], ...shared].map((part) => part.join('\n\n'))
  return `<!--\n${parts.join('\n\n\n').replace(/--!?>|<!--/g, '')}\n-->\n`
}

/** The desktop window's index.html, with everything that it refers to inline. `files` become base64 blocks, by id. */
function page({ script: code, styles }, licenses, files) {
  // These two sequences would end a script element early, or keep it from ending.
  const script = code.replace(/<(?=\/script|!--)/gi, '\\x3C')
  const icon = readFileSync(inRoot('src/renderer/icon.svg')).toString('base64')
  const blocks = Object.entries(files ?? {}).map(
    ([id, bytes]) => `<script type="text/plain" id="${id}">${bytes.toString('base64')}</script>`
  )
  const inline = {
    '<title>': `<style>${styles}</style>\n    <title>`,
    '<meta name="viewport"': `<meta http-equiv="Content-Security-Policy" content="${policy(script, styles, files !== undefined)}" />\n    <meta name="viewport"`,
    './icon.svg': `data:image/svg+xml;base64,${icon}`,
    '<script type="module" src="./main.tsx"></script>': `${blocks.join('')}<script>${script}</script>`
  }
  let html = readFileSync(inRoot('src/renderer/index.html'), 'utf8')
  for (const [marker, text] of Object.entries(inline)) {
    if (!html.includes(marker)) throw new Error(`src/renderer/index.html lacks: ${marker}`)
    html = html.replace(marker, () => text)
  }
  return html + licenseComment(licenses)
}

/** The text of the page without the editor. */
export async function labPage() {
  const lab = await bundle(inRoot('src/main/web/worker.ts'))
  const window = await bundle(WINDOW, { LAB_WORKER_SCRIPT: JSON.stringify(lab.script) })
  return page(window, [...lab.licenses, ...window.licenses])
}

/** The text of the editor's page, and the licenses in it. */
export async function editorPage() {
  const variant = ['.python.ts']
  const lab = await bundle(inRoot('src/main/web/worker.ts'), {}, variant)
  const python = await bundle(inRoot('src/main/programs/python/worker.ts'))
  const scripts = { LAB_WORKER_SCRIPT: JSON.stringify(lab.script), PYTHON_WORKER_SCRIPT: JSON.stringify(python.script) }
  const window = await bundle(WINDOW, scripts, variant)
  const licenses = [...lab.licenses, ...window.licenses, pyodideLicense()]
  return { html: page(window, licenses, await pythonFiles()), licenses }
}
