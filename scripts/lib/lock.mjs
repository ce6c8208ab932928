/** The optional dependencies that a lock file's packages name and that it has no entry for. */
export function missingOptionals(packages) {
  const missing = Object.entries(packages).flatMap(([path, { optionalDependencies = {} }]) =>
    Object.keys(optionalDependencies).filter((name) => !isResolved(packages, path, name))
  )
  return [...new Set(missing)]
}

/** Whether a package at `path` finds `name` in the nearest `node_modules`, or in one further up. */
function isResolved(packages, path, name) {
  for (let folder = path; ; folder = folder.slice(0, Math.max(0, folder.lastIndexOf('/node_modules/')))) {
    if (packages[folder === '' ? `node_modules/${name}` : `${folder}/node_modules/${name}`] !== undefined) return true
    if (folder === '') return false
  }
}

/** The registry packages in a lock file that have no checksum, and so cannot be verified. */
export function withoutIntegrity(packages) {
  return Object.entries(packages)
    .filter(([path, { link, integrity }]) => path !== '' && link !== true && integrity === undefined)
    .map(
      ([path, { version }]) => `${path.slice(path.lastIndexOf('node_modules/') + 'node_modules/'.length)}@${version}`
    )
}

/** The actions of a workflow that are not pinned by commit: a tag can be moved to other code. */
export function unpinnedActions(workflow) {
  return [...workflow.matchAll(/^\s*(?:- )?uses:\s*(\S+)/gm)]
    .map(([, action]) => action)
    .filter((action) => !action.startsWith('./') && !/@[0-9a-f]{40}$/.test(action))
}
