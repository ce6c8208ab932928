import { expect, test } from 'vitest'
import { pathsOutsideCopy } from './locate'

test.each([
  ['cd run && python3 ../node.py', []],
  ['cd a/b && make && cd ../..', []],
  ['cd run && cp ../../shared/rpc.py .', ['../../shared/rpc.py']],
  ['(cd run && make) && cp ../shared/rpc.py .', ['../shared/rpc.py']],
  ['cd src && make && cd - && cp ../shared/rpc.py .', ['../shared/rpc.py']],
  ['cd src && make && cd $HOME && cp ../shared/rpc.py .', ['../shared/rpc.py']],
  ['cd ../../shared && make && cd - && python3 src/node.py', ['../../shared']],
  ['PYTHONPATH=../../shared python3 node.py', ['PYTHONPATH=../../shared']],
  ['cd src && cc -I../../shared node.c', ['-I../../shared']]
])('finds the paths of `%s` that leave the submission', (command, paths) => {
  expect(pathsOutsideCopy({ command })).toEqual(paths)
})
