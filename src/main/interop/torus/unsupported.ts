import { ChordError } from '../../chord/errors'
import { torusDefinition, type TorusMethod, type TorusMethods } from '../../rpc/server/torus-service'

/** The service of a node whose ids have another width than Torus's: it refuses everything, and says why. */
export function unsupportedMethods(bits: number): TorusMethods {
  const refuse = (): never => {
    throw new ChordError('refused', `ids of this ring have ${bits} bits, Torus's have 160`)
  }
  const names = Object.keys(torusDefinition()) as TorusMethod[]
  return Object.fromEntries(names.map((name) => [name, refuse])) as unknown as TorusMethods
}
