/** Every action of the window, at every step of every built-in lesson. */
import { it } from 'vitest'
import { CASES, expectPlayable } from './lesson-student'

it.each(CASES)('the lesson $id ends with true results after $action at each step ($when)', async (one) => {
  await expectPlayable(one)
})
