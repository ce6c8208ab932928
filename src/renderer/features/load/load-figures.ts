/** Validates the load panel's fields and builds the request from them. Pure. */
import type { Request } from '../../../shared/api/contract'
import type { FaultEnd } from '../../../shared/model/fault'
import { namesOf } from '../../../shared/model/fault'
import { LOAD_FIGURES } from '../../../shared/model/load'
import { count } from '../../../shared/util/words'

type LoadRequest = Request<'load.start'>
type Figure = keyof typeof LOAD_FIGURES

/** The fields of the panel as text. */
export interface LoadTexts
  extends Record<Exclude<Figure, 'forMs'>, string>, Required<Pick<LoadRequest, 'asks' | 'distribution'>> {
  /** Empty means unlimited. */
  rate: string
  forSeconds: string
}

const standard = (figure: Figure): string => String(LOAD_FIGURES[figure].standard)

export const DEFAULT_LOAD: LoadTexts = {
  asks: 'keys',
  get: standard('get'),
  put: standard('put'),
  delete: standard('delete'),
  keys: standard('keys'),
  valueBytes: standard('valueBytes'),
  inFlight: standard('inFlight'),
  distribution: 'uniform',
  rate: '',
  forSeconds: String(LOAD_FIGURES.forMs.standard / 1000)
}

const WORDS: Record<Exclude<Figure, 'forMs'>, string> = {
  get: 'Share of gets',
  put: 'Share of puts',
  delete: 'Share of deletes',
  keys: 'Number of keys',
  valueBytes: 'Size of values',
  inFlight: 'Requests in flight'
}
const WHOLE = Object.keys(WORDS) as Exclude<Figure, 'forMs'>[]
const LONGEST_S = LOAD_FIGURES.forMs.most / 1000

/** An error message for each invalid field. */
export function loadProblems(texts: LoadTexts): Partial<Record<keyof LoadTexts, string>> {
  const problems: Partial<Record<keyof LoadTexts, string>> = {}
  for (const figure of WHOLE) {
    const { least, most } = LOAD_FIGURES[figure]
    const text = texts[figure].trim()
    if (!/^\d+$/.test(text) || Number(text) < least || Number(text) > most)
      problems[figure] = `${WORDS[figure]} is not a whole number from ${count(least)} to ${count(most)}: ${text}`
  }
  if (Object.keys(problems).length === 0 && Number(texts.get) + Number(texts.put) + Number(texts.delete) === 0)
    problems.get = 'Mix has no requests: 0, 0, 0'
  if (texts.rate.trim() !== '' && !isWithin(texts.rate, 0.1, 100_000))
    problems.rate = `Rate is not from 0.1 to 100,000 per second: ${texts.rate}`
  if (!isWithin(texts.forSeconds, 0.001, LONGEST_S))
    problems.forSeconds = `Time is not above 0 and at most ${count(LONGEST_S)} s: ${texts.forSeconds}`
  return problems
}

const isWithin = (text: string, least: number, most: number): boolean =>
  text.trim() !== '' && Number(text) >= least && Number(text) <= most

/** Builds the request that starts the load from these nodes. The fields must be valid. */
export function loadRequest(texts: LoadTexts, from: FaultEnd): LoadRequest {
  const nodes = namesOf(from)
  return {
    asks: texts.asks,
    mix: { get: Number(texts.get), put: Number(texts.put), delete: Number(texts.delete) },
    keys: Number(texts.keys),
    distribution: texts.distribution,
    valueBytes: Number(texts.valueBytes),
    inFlight: Number(texts.inFlight),
    forMs: Number(texts.forSeconds) * 1000,
    ...(texts.rate.trim() === '' ? {} : { ratePerSecond: Number(texts.rate) }),
    ...(nodes.length === 0 ? {} : { from: [...nodes] })
  }
}
