/** What is asked of each kind of fault: figures, and ways that it comes in. Their names are those of the fault's own fields. */
import type { FaultEnd, FaultInput, FaultKind } from '../../shared/api/fault'

/** A figure as it is typed: what it begins with, and from where to where it goes. */
export interface Figure {
  name: string
  label: string
  start: string
  least: number
  most: number
}

export interface Directions {
  name: string
  label: string
  options: readonly { value: string; label: string; is: unknown }[]
}

const MINUTE_MS = 60_000
const HOUR_MS = 3_600_000
const percent = (start: string): Figure => ({ name: 'percent', label: '%', start, least: 0.001, most: 100 })

const FIGURES: Partial<Record<FaultKind, readonly Figure[]>> = {
  drop: [percent('20')],
  duplicate: [percent('20')],
  reset: [percent('20')],
  refuse: [percent('100')],
  reorder: [percent('30'), { name: 'ms', label: 'Within, ms', start: '50', least: 0, most: MINUTE_MS }],
  delay: [
    { name: 'ms', label: 'ms', start: '100', least: 0, most: MINUTE_MS },
    { name: 'jitterMs', label: 'Jitter, ms', start: '0', least: 0, most: MINUTE_MS }
  ],
  bandwidth: [{ name: 'bytesPerSecond', label: 'bytes/s', start: '4096', least: 1, most: 1e9 }],
  slow: [{ name: 'ms', label: 'ms', start: '20', least: 0.001, most: MINUTE_MS }],
  clock: [
    { name: 'offsetMs', label: 'ms off', start: '500', least: -HOUR_MS, most: HOUR_MS },
    { name: 'driftPpm', label: 'Drift, ppm', start: '0', least: -500_000, most: 500_000 }
  ]
}

const WAYS: Partial<Record<FaultKind, Directions>> = {
  drop: {
    name: 'what',
    label: 'Which',
    options: [
      { value: 'all', label: 'all messages', is: undefined },
      { value: 'requests', label: 'requests', is: 'requests' },
      { value: 'answers', label: 'answers', is: 'answers' }
    ]
  },
  delay: {
    name: 'distribution',
    label: 'Spread',
    options: ['uniform', 'normal', 'exponential'].map((value) => ({ value, label: value, is: value }))
  },
  crash: {
    name: 'silent',
    label: 'What',
    options: [
      { value: 'process', label: 'its process', is: undefined },
      { value: 'machine', label: 'its machine too', is: true }
    ]
  }
}

/** What was typed, by the names of the fields. */
export type Typed = Readonly<Record<string, string>>

export const figuresOf = (kind: FaultKind): readonly Figure[] => FIGURES[kind] ?? []
export const directionsOf = (kind: FaultKind): Directions | undefined => WAYS[kind]

/** What a kind begins with. */
export const firstTyped = (kind: FaultKind): Typed =>
  Object.fromEntries(figuresOf(kind).map(({ name, start }) => [name, start]))

/** What is wrong with a figure, or null. */
export function figureProblem({ name, label, least, most }: Figure, typed: Typed): string | null {
  const text = typed[name] ?? ''
  const value = Number(text)
  const isRight = text.trim() !== '' && Number.isFinite(value) && value >= least && value <= most
  return isRight ? null : `${label} is not ${least} to ${most}: ${text}`
}

/** The fault that was typed, from one end to the other, or of the nodes of the first end. */
export function typedFault(
  kind: Exclude<FaultKind, 'hold'>,
  of: 'link' | 'node',
  ends: { from: FaultEnd; to: FaultEnd },
  typed: Typed
): FaultInput {
  const ways = directionsOf(kind)
  const way = ways?.options.find(({ value }) => value === typed[ways.name])?.is
  return {
    kind,
    ...(of === 'link' ? ends : { nodes: ends.from ?? [] }),
    ...Object.fromEntries(figuresOf(kind).map(({ name }) => [name, Number(typed[name])])),
    ...(ways === undefined || way === undefined ? {} : { [ways.name]: way })
    // The fields of each kind are named as the lab names them, which looks at them again.
  } as FaultInput
}
