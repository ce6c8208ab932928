/** A question that is answered on the ring: by a click on a place or on a node. The ring draws the answer and the truth. */
import type { Id } from '../../shared/ids'
import { createStore, useStore } from './store'

export interface Answering {
  /** What a click on the ring means; null: what it always means. */
  want: 'place' | 'node' | null
  guess: Id | null
  /** Told when the question is answered. */
  truth: Id | null
}

const NONE: Answering = { want: null, guess: null, truth: null }
const answering = createStore<Answering>(NONE)
let tell: (id: Id) => void = () => undefined

/** From now on clicks on the ring answer a question; `onPick` hears of each. */
export function startPicking(want: 'place' | 'node', onPick: (id: Id) => void): void {
  tell = onPick
  answering.update(() => ({ want, guess: null, truth: null }))
}

/** Shows what was answered, and the truth once it is known: from then on clicks mean what they always mean. */
export const markAnswer = (guess: Id | null, truth: Id | null): void =>
  answering.update(({ want }) => ({ want: truth === null ? want : null, guess, truth }))

/** The question is over. */
export const endAnswer = (): void => answering.update(() => NONE)

/** What a click on the ring means at the moment. */
export const wantedOnRing = (): Answering['want'] => answering.get().want

/** Answers with a place or a node. */
export const pickOnRing = (id: Id): void => tell(id)

export const useAnswering = (): Answering => useStore(answering, (state) => state)
