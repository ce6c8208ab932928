/** Checks of what a person typed into a dialog; each returns a sentence, or null when there is nothing to say. */
import { idSpace, parseId } from '../../shared/ids'
import { MAX_WEIGHT, MIN_WEIGHT } from '../../shared/limits'
import { messageOf } from '../../shared/util/errors'
import { count } from '../../shared/util/words'

/** A number of things, 1 to `most`. */
export function countProblem(text: string, what: string, most: number): string | null {
  const value = Number(text)
  if (text.trim() === '' || !Number.isInteger(value) || value < 1)
    return `${what} is not a whole number above 0: ${text}`
  return value > most ? `${what} is over ${count(most)}: ${count(value)}` : null
}

/** So many machines with so many places each, times their weight: together no more than `most` nodes. */
export function machinesProblem(
  { text, places, weight }: { text: string; places: string; weight: string },
  most: number
): string | null {
  if (places.trim() === '1') return countProblem(text, 'Number of nodes', most)
  const problem = countProblem(text, 'Number of machines', most) ?? countProblem(places, 'Number of places', most)
  if (problem !== null) return problem
  const heavy = Number(weight)
  if (weight.trim() === '' || !(heavy >= MIN_WEIGHT && heavy <= MAX_WEIGHT))
    return `Weight is not from ${MIN_WEIGHT} to ${MAX_WEIGHT}: ${weight}`
  const total = Number(text) * Math.max(1, Math.round(Number(places) * heavy))
  return total > most ? `Together they are over ${count(most)} nodes: ${count(total)}` : null
}

/** A short id is the beginning of one: the rest is zeros. */
export function padRight(text: string, bits: number): string {
  const { digits } = idSpace(bits)
  return text.trim().toLowerCase().replace(/^0x/, '').replaceAll(' ', '').padEnd(digits, '0')
}

/** An id, or the beginning of one. */
export function idProblem(text: string, bits: number): string | null {
  if (text.trim() === '') return 'Id is empty.'
  try {
    parseId(idSpace(bits), padRight(text, bits))
    return null
  } catch (error) {
    return messageOf(error)
  }
}

/** A port, or nothing for any free one. */
export function portProblem(text: string): string | null {
  if (text.trim() === '') return null
  const value = Number(text)
  return Number.isInteger(value) && value >= 0 && value <= 65_535 ? null : `Port is not 0 to 65535: ${text}`
}
