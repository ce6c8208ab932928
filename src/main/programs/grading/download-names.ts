/** Reads the names that Canvas and Moodle give to the files and folders of a download. */

export const PLATFORMS = ['canvas', 'moodle'] as const
export type Platform = (typeof PLATFORMS)[number]

export interface Student {
  readonly platform: Platform
  /** Canvas's user id or Moodle's participant number. Canvas's anonymous ids start with `anon_`. */
  readonly id: string
  /** Empty in an anonymous download. */
  readonly name: string
  readonly isLate: boolean
}

export interface DownloadName {
  readonly student: Student
  /** The name that the student gave the file. Empty for a folder of Moodle. */
  readonly file: string
  /** Canvas's id of the file, which is higher for later uploads. */
  readonly upload: number
}

/** `Ada Lovelace_71_assignsubmission_file`, with or without `_` and a file name after it. */
const MOODLE = /^(.*)_(\d+)_assignsubmission_[a-z]+_?(.*)$/s
/** `lovelaceada_LATE_1008_88124_node.py`, or `…_1008_text.html` and `…_1008_link.html` for other kinds of answer. */
const CANVAS = /^(?:([^\s.]*?)_)??(LATE_|late_)?(anon_[A-Za-z0-9]+|\d+)_(?:(\d+)_(.+)|((?:text|link)\.html))$/s

/** Returns null for any other name. */
export function parseDownloadName(text: string): DownloadName | null {
  const moodle = MOODLE.exec(text)
  if (moodle !== null) {
    const [, name = '', id = '', file = ''] = moodle
    return { student: { platform: 'moodle', id, name, isLate: false }, file, upload: 0 }
  }
  const [, name = '', late, id, upload = '0', file, answer = ''] = CANVAS.exec(text) ?? []
  if (id === undefined) return null
  const student = { platform: 'canvas' as const, id, name, isLate: late !== undefined }
  // A group's name can end in a small number, as in `team_2_1008_88124_node.py`.
  const [, next, rest = ''] = /^(\d+)_(.+)$/s.exec(file ?? '') ?? []
  if (late === undefined && id.length < 3 && upload.length >= 3 && Number(next) > Number(upload))
    return { student: { ...student, id: upload, name: `${name}_${id}` }, file: rest, upload: Number(next) }
  return { student, file: file ?? answer, upload: Number(upload) }
}

/** Canvas renames a student's second `node.py` to `node-1.py`, which would break commands and imports. */
export const withoutUploadNumber = (file: string): string => file.replace(/(?<=.)(-\d{1,2})+(?=(\.[^.]+)?$)/, '')
