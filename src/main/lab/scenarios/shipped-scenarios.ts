/// <reference types="vite/client" />
/** The built-in scenarios from resources/scenarios. They are bundled, so that a lab without a disk has them too. */
import { readScenario } from '../../scenario/read'

const TEXTS = import.meta.glob<string>('../../../../resources/scenarios/*.jsonc', {
  query: '?raw',
  import: 'default',
  eager: true
})

/** The scenarios, sorted by file name. */
export function shippedScenarios(): { file: string; name: string; about: string; text: string }[] {
  return Object.entries(TEXTS)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([path, text]) => {
      const { name, about = '' } = readScenario(text)
      return { file: path.slice(path.lastIndexOf('/') + 1), name, about, text }
    })
}
