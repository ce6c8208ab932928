// oxlint-disable-next-line typescript/triple-slash-reference -- every project that includes this file needs the raw-text types
/// <reference path="./raw-texts.d.ts" />
/** The built-in lessons from resources/lessons. They are bundled, so that no file can be missing. */
import { type Lesson, lessonSchema } from '../../../shared/formats/lesson'
import { readBySchema } from '../../util/commented-json'
import hashing from '../../../../resources/lessons/1-hashing.jsonc?raw'
import modulo from '../../../../resources/lessons/2-modulo.jsonc?raw'
import fingers from '../../../../resources/lessons/3-fingers.jsonc?raw'
import joining from '../../../../resources/lessons/4-joining.jsonc?raw'
import crash from '../../../../resources/lessons/5-crash.jsonc?raw'
import replicas from '../../../../resources/lessons/6-copies.jsonc?raw'
import partition from '../../../../resources/lessons/7-partition.jsonc?raw'
import invariants from '../../../../resources/lessons/8-invariants.jsonc?raw'
import clocks from '../../../../resources/lessons/9-clocks.jsonc?raw'
import machines from '../../../../resources/lessons/10-machines.jsonc?raw'
import kademlia from '../../../../resources/lessons/11-kademlia.jsonc?raw'
import raft from '../../../../resources/lessons/12-raft.jsonc?raw'
import interfering from '../../../../resources/lessons/13-interfering.jsonc?raw'

const TEXTS = [
  ...[hashing, modulo, fingers, joining, crash, replicas, interfering, partition, invariants],
  ...[clocks, machines, kademlia, raft]
]

let lessons: Lesson[] | null = null

/** The lessons in teaching order, parsed on first use. */
export function shippedLessons(): Lesson[] {
  lessons ??= TEXTS.map((text) => readBySchema(lessonSchema, text))
  return lessons
}
