/** The suites that a release may skip, and the programs that each needs. The scripts do not install these large tools. */
import { notOnPath } from './setup.mjs'

export const PLATFORMS = {
  webkit: ['WebKitWebDriver'],
  wayland: ['weston'],
  kubernetes: ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl'],
  compose: ['docker-compose', 'prometheus'],
  wine: ['wine', 'wineserver', 'ld']
}

/** Why the platform's test cannot run here, or null if it can. */
export async function missingFor(platform) {
  if (process.platform !== 'linux') return 'it runs only on Linux'
  if (platform === 'compose' && process.getuid() !== 0) return 'it needs root for its network namespaces'
  const missing = await notOnPath(PLATFORMS[platform])
  return missing.length === 0 ? null : `not on the PATH: ${missing.join(', ')} (see CONTRIBUTING.md)`
}
