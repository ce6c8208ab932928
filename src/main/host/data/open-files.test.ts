import { expect, test } from 'vitest'
import { checkOpenFiles } from './open-files'

test('a large start is refused up front if the open file limit is too low', () => {
  const most = () => 1024
  expect(() => checkOpenFiles(180, true, most)).toThrow(
    /^180 nodes with folders need 1\d{3} open files, but this process is limited to 1024: raise the limit \(ulimit -n\) or start fewer/
  )
  expect(() => checkOpenFiles(400, false, most)).toThrow(/^400 nodes need 1\d{3} open files/)
  checkOpenFiles(100, true, most)
  checkOpenFiles(180, false, most)
  checkOpenFiles(48, true, () => 0)
})

test.skipIf(process.platform === 'win32')('the limit is that of this process', () => {
  expect(() => checkOpenFiles(1e12, true)).toThrow(/ is limited to \d+: /)
})
