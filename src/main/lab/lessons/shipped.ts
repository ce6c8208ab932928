// oxlint-disable-next-line typescript/triple-slash-reference -- whoever includes this file must find the types of raw texts
/// <reference path="./raw-texts.d.ts" />
/** The lessons that the lab brings, as they stand in resources/lessons: part of the bundle, so that no file can be missing. */
import { type Lesson, lessonSchema } from '../../../shared/formats/lesson'
import { readBySchema } from '../../util/commented-json'
import hashing from '../../../../resources/lessons/1-hashing.jsonc?raw'
import modulo from '../../../../resources/lessons/2-modulo.jsonc?raw'
import fingers from '../../../../resources/lessons/3-fingers.jsonc?raw'
import joining from '../../../../resources/lessons/4-joining.jsonc?raw'
import crash from '../../../../resources/lessons/5-crash.jsonc?raw'
import copies from '../../../../resources/lessons/6-copies.jsonc?raw'
import partition from '../../../../resources/lessons/7-partition.jsonc?raw'
import invariants from '../../../../resources/lessons/8-invariants.jsonc?raw'
import clocks from '../../../../resources/lessons/9-clocks.jsonc?raw'
import machines from '../../../../resources/lessons/10-machines.jsonc?raw'
import kademlia from '../../../../resources/lessons/11-kademlia.jsonc?raw'
import raft from '../../../../resources/lessons/12-raft.jsonc?raw'

const TEXTS = [
  ...[hashing, modulo, fingers, joining, crash, copies, partition, invariants],
  ...[clocks, machines, kademlia, raft]
]

let lessons: Lesson[] | null = null

/** The lessons in the order in which they are taught. Read once, when somebody asks. */
export function shippedLessons(): Lesson[] {
  lessons ??= TEXTS.map((text) => readBySchema(lessonSchema, text))
  return lessons
}
