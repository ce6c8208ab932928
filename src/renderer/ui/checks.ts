/** Validators for dialog input. Each returns an error message, or null if the input is valid. */
import { idSpace, parseLabel, MAX_DECIMAL_BITS } from '../../shared/ring/ids'
import { MAX_WEIGHT, MIN_WEIGHT } from '../../shared/ring/limits'
import { messageOf } from '../../shared/util/errors'
import { isWeightLost, weightedCount } from '../../shared/ring/machines'
import { count, plural } from '../../shared/util/words'

/** A count from 1 to `most`. */
export function countProblem(text: string, what: string, most: number): string | null {
  const value = Number(text)
  if (text.trim() === '' || !Number.isInteger(value) || value < 1)
    return `${what} is not a whole number above 0: ${text}`
  return value > most ? `${what} is over ${count(most)}: ${count(value)}` : null
}

/** A time in seconds of at most `mostMs`, or empty for none. `label` is that of its field. */
export function secondsProblem(text: string, label: string, mostMs: number): string | null {
  if (text.trim() === '') return null
  if (!(Number(text) > 0)) return `“${label}” is not a number of seconds above 0: ${text}`
  return Number(text) * 1000 > mostMs ? `“${label}” is over ${count(mostMs / 1000)} s: ${text}` : null
}

/** Machines × virtual nodes × weight must not exceed `most` nodes. */
export function machinesProblem(
  { text, virtualNodes, weight }: { text: string; virtualNodes: string; weight: string },
  most: number
): string | null {
  if (virtualNodes.trim() === '1') return countProblem(text, 'Number of nodes', most)
  const problem =
    countProblem(text, 'Number of machines', most) ?? countProblem(virtualNodes, 'Number of virtual nodes', most)
  if (problem !== null) return problem
  const heavy = Number(weight)
  if (weight.trim() === '' || !(heavy >= MIN_WEIGHT && heavy <= MAX_WEIGHT))
    return `Weight is not from ${MIN_WEIGHT} to ${MAX_WEIGHT}: ${weight}`
  if (isWeightLost(Number(virtualNodes), heavy))
    return `Weight has no effect on ${plural(Number(virtualNodes), 'virtual node')}: ${weight}`
  const total = Number(text) * weightedCount(Number(virtualNodes), heavy)
  return total > most ? `Total is over ${plural(most, 'node')}: ${count(total)}` : null
}

/** An id as the window writes it: a decimal number on a small ring, else a hex prefix. */
export function idProblem(text: string, bits: number): string | null {
  if (text.trim() === '') return 'Id is empty.'
  try {
    parseLabel(idSpace(bits), text)
    return null
  } catch (error) {
    return messageOf(error)
  }
}

/** The placeholder of an id field. */
export const idPlaceholder = (bits: number): string =>
  bits <= MAX_DECIMAL_BITS ? `0 to ${2 ** bits - 1}` : `hex digits, such as ${examplePrefix(bits)}`

/** Explains how an id field is read. */
export function idHint(bits: number): string {
  if (bits <= MAX_DECIMAL_BITS) return `Ids on this ring are the numbers 0 to ${2 ** bits - 1}.`
  const prefix = examplePrefix(bits)
  return `A short id is padded with zeros: ${prefix} means ${prefix}00${bits > 16 ? '…00' : ''}.`
}

/** The first digit is below 8 unless the width is a whole number of hex digits. */
const examplePrefix = (bits: number): string => (bits % 4 === 0 ? '8f' : '1f')

/** A port, or empty for any free port. */
export function portProblem(text: string): string | null {
  if (text.trim() === '') return null
  const value = Number(text)
  return Number.isInteger(value) && value >= 0 && value <= 65_535 ? null : `Port is not from 0 to 65535: ${text}`
}
