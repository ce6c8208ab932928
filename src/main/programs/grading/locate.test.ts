import { expect, test } from 'vitest'
import { pathsOutsideCopy } from './locate'

test.each([
  ['python3 src/node.py /opt/../a $HOME/../b', []],
  ['cd run && python3 ../node.py', ['../node.py']],
  ['env/bin/python .venv/node.py', ['env/bin/python', '.venv/node.py']],
  ['PYTHONPATH=../../shared python3 node.py', ['PYTHONPATH=../../shared']],
  ['cd src && cc -I../../shared node.c', ['-I../../shared']]
])('finds the paths of `%s` that a copy may lack', (command, paths) => {
  expect(pathsOutsideCopy({ command })).toEqual(paths)
})
