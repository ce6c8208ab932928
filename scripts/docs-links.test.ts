/** Every link in the Markdown files, and every document that the code cites, leads to a file and a section that exist. */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { expect, test } from 'vitest'

type Repository = ReadonlyMap<string, string>

const BINARY = /\.(png|webp|gz|icns|ico)$/
/** Released files are never edited, and this file holds broken examples. */
const EXEMPT = /(^|\/)released\/.+\/|^package-lock\.json$|^scripts\/docs-links\.test\.ts$/

function readRepository(): Repository {
  const paths = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
    encoding: 'utf8'
  })
    .split('\0')
    .filter((path) => existsSync(path))
  return new Map(paths.map((path) => [path, BINARY.test(path) || EXEMPT.test(path) ? '' : readFileSync(path, 'utf8')]))
}

const withoutBlocks = (page: string): string => page.replaceAll(/^ *```[^]*?^ *```/gm, '')
const headingsOf = (page: string): string[] =>
  [...withoutBlocks(page).matchAll(/^#+ (.+)/gm)].map(([, title = '']) => title.replaceAll(/\]\([^)]*\)/g, ']'))

/** The anchors that GitHub gives the headings of a page, and the explicit ones. */
function anchorsOf(page: string): string[] {
  const slugs = headingsOf(page).map((title) =>
    title
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{Nd} _-]/gu, '')
      .replaceAll(' ', '-')
  )
  const numbered = slugs.map((slug, at) => {
    const earlier = slugs.slice(0, at).filter((other) => other === slug).length
    return earlier === 0 ? slug : `${slug}-${earlier}`
  })
  return [...numbered, ...[...page.matchAll(/<a id="([^"]+)"/g)].map(([, id = '']) => id)]
}

function resolves(files: Repository, path: string, anchor: string | undefined): boolean {
  const text = files.get(path)
  if (text === undefined) return [...files.keys()].some((file) => file.startsWith(posix.join(path, '/')))
  return anchor === undefined || anchorsOf(text).includes(anchor)
}

const LINK = /\]\(([^)\s]+)[^)]*\)|\b(?:src|srcset|href)="([^"]+)"|^\[[^\]]+\]: (\S+)/gm

function brokenLinks(files: Repository): string[] {
  return [...files]
    .filter(([page]) => page.endsWith('.md'))
    .flatMap(([page, text]) =>
      [
        ...withoutBlocks(text)
          .replaceAll(/`[^`\n]*`/g, '')
          .matchAll(LINK)
      ]
        .map((match) => match[1] ?? match[2] ?? match[3] ?? '')
        .filter((link) => {
          if (/^[a-z-]+:/.test(link)) return false
          const [path = '', anchor] = decodeURI(link).split('#')
          return !resolves(files, path === '' ? page : posix.join(posix.dirname(page), path), anchor)
        })
        .map((link) => `${page}: ${link}`)
    )
}

/** A document, optionally followed by an anchor, `§2`, `decision 3` or a quoted heading. Paths under `usr/` are installed files. */
const CITATION =
  /(?<![\w./:-])(?!usr\/)([\w./-]+\.md)(?![\w.]\w)(?:#([\w-]+)|,? (?:§|section )(\d+)|, decision (\d+)|, "([^"]+)")?/g

function isCitable(files: Repository, [, name = '', anchor, section, decision, title]: RegExpMatchArray): boolean {
  const ending = `/${name.replace(/^(\.*\/)+/, '')}`
  return [...files].some(([path, text]) => {
    if (!`/${path}`.endsWith(ending)) return false
    if (section !== undefined) return headingsOf(text).some((heading) => heading.startsWith(`${section}. `))
    if (decision !== undefined) return new RegExp(`^(#+ )?${decision}\\. `, 'm').test(text)
    if (title !== undefined) return headingsOf(text).includes(title)
    return resolves(files, path, anchor)
  })
}

function brokenCitations(files: Repository): string[] {
  return [...files]
    .filter(([file]) => !file.endsWith('.md'))
    .flatMap(([file, text]) =>
      // A citation may continue on the next line of a comment.
      [...text.replaceAll(/\n *(?:\*|\/\/|#) /g, ' ').matchAll(CITATION)]
        .filter((citation) => !isCitable(files, citation))
        .map(([citation]) => `${file}: ${citation}`)
    )
}

/** The paths in a page's code spans that do not exist. A bare file name is looked up in the folder that was named last. */
function brokenPaths(files: Repository, page: string, base: string): string[] {
  // The first cell of a table's row names a layer of the folder that the table describes.
  const prose = withoutBlocks(files.get(page) ?? '').replaceAll(/^\| `\w+\/` /gm, '')
  let folder = base
  return [...prose.matchAll(/`([a-z\d./-]+)`/g)]
    .map(([, name = '']) => name)
    .filter((name) => /\/|\.(tsx?|css)$/.test(name))
    .filter((name) => {
      const start = /^(src|e2e|proto|scripts)\//.test(name) ? '' : base
      const path = posix.join(name.includes('/') ? start : folder, name)
      folder = files.has(path) ? posix.dirname(path) : path
      return !resolves(files, path, undefined)
    })
}

const repository = readRepository()

test('every link and image of the Markdown files resolves', () => {
  expect(repository.has('README.md')).toBe(true)
  expect(brokenLinks(repository)).toEqual([])
})

test('every document and section that the code cites exists', () => {
  expect(brokenCitations(repository)).toEqual([])
})

test.each([
  ['ARCHITECTURE.md', ''],
  ['docs/internals/window.md', 'src/renderer']
])('every path that %s names exists', (page, base) => {
  expect(repository.has(page)).toBe(true)
  expect(brokenPaths(repository, page, base)).toEqual([])
})

test('broken links and citations are found, and correct ones pass', () => {
  const files = new Map([
    ['docs/a.md', '# A\n## 2. The `ring`\n## Again\n## Again\n1. One.\n```\n# Comment\n[x](in-code.md)\n```'],
    ['README.md', '[a](docs/a.md#2-the-ring) [b](docs/a.md#again-1) [c](docs) [d](https://example.org/x.md)'],
    ['docs/b.md', '[a](a.md#comment) [b](#a) ![c](c.png) <img src="d.png"> [e](../doc)'],
    ['good.ts', '// docs/a.md §2, a.md#again, docs/a.md, decision 1, docs/a.md, "Again"; forge.md.sha256'],
    ['bad.ts', '// LOOK.md, docs/a.md\n// §3, a.md#gone, docs/a.md, decision 4, docs/a.md, "Gone".']
  ])
  expect(brokenLinks(files)).toEqual(
    ['a.md#comment', '#a', 'c.png', 'd.png', '../doc'].map((link) => `docs/b.md: ${link}`)
  )
  expect(brokenCitations(files)).toEqual(
    ['LOOK.md', 'docs/a.md §3', 'a.md#gone', 'docs/a.md, decision 4', 'docs/a.md, "Gone"'].map(
      (one) => `bad.ts: ${one}`
    )
  )
})
