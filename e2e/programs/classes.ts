/** Builds the folders and archives of a class, and takes them through `grade` up to the start of the programs. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { zipSync } from 'fflate'
import { type Header, pack } from 'tar-stream'
import { afterAll } from 'vitest'
import { ClassReader } from '../../src/main/programs/grading/class-reader'
import { diskEntry } from '../../src/main/programs/grading/entries'
import { layoutOf } from '../../src/main/programs/grading/layout'
import { defaultRecipes, filesOf, type Located } from '../../src/main/programs/grading/locate'
import { listArchive, prepare } from '../../src/main/programs/grading/prepare'
import { submissionsOf } from '../../src/main/programs/grading/submissions'

export type Files = Record<string, string | Uint8Array>
export const scratch = mkdtempSync(join(tmpdir(), 'torus-class-'))
afterAll(() => rmSync(scratch, { recursive: true }))
export const fresh = (): string => mkdtempSync(join(scratch, 'x'))

export const below = (folder: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([name, content]) => [`${folder}/${name}`, content]))

export const zip = (files: Files, level: 0 | 6 = 6): Buffer =>
  Buffer.from(
    zipSync(Object.fromEntries(Object.entries(files).map(([name, is]) => [name, Buffer.from(is)])), { level })
  )

export async function tgz(...entries: [Partial<Header> & { name: string }, string][]): Promise<Buffer> {
  const tar = pack()
  for (const [header, text] of entries) tar.entry(header, text)
  tar.finalize()
  return gzipSync(await buffer(tar))
}

export function folderOf(files: Files): string {
  const folder = fresh()
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), content)
  }
  return folder
}

export const PROGRAM_FILES = defaultRecipes().flatMap(filesOf)

/** The working copy of each submission in a folder or zip archive. */
export async function prepareClass(path: string, recipes = defaultRecipes()) {
  const programFiles = recipes.flatMap(filesOf)
  const reader = new ClassReader(fresh(), programFiles, listArchive)
  const items = await reader.flatten(await reader.open(diskEntry(path)), true)
  return Promise.all(
    submissionsOf(layoutOf(items, programFiles)).map(async (submission) => {
      const { name, student } = submission
      const root = join(fresh(), 'files')
      // As in a thread, which receives copies.
      const prepared = await prepare(root, structuredClone(submission), structuredClone(recipes))
      const { program } = prepared
      const textOf = (located: Located): string =>
        located.file === null ? '' : readFileSync(join(located.folder, filesOf(located)[0]!), 'utf8')
      const text = typeof program === 'string' ? program : textOf(program)
      return { ...prepared, name, student, root, text }
    })
  )
}

/** The content of the file that would run for each submission, or why none would. */
export async function programsOf(files: Files): Promise<Record<string, string>> {
  return Object.fromEntries((await prepareClass(folderOf(files))).map(({ name, text }) => [name, text]))
}
