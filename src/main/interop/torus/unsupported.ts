import { ChordError } from '../../chord/errors'
import { torusDefinition, type TorusMethod, type TorusMethods } from '../../rpc/server/torus-service'

/** The Torus service of a node whose id width differs from Torus's: every method fails with that reason. */
export function unsupportedMethods(bits: number): TorusMethods {
  const refuse = (): never => {
    throw new ChordError('refused', `ids of this ring have ${bits} bits, Torus's have 160`)
  }
  const names = Object.keys(torusDefinition()) as TorusMethod[]
  return Object.fromEntries(names.map((name) => [name, refuse])) as unknown as TorusMethods
}
