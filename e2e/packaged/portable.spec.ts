/** The portable app, started as electron-builder's launcher (portable.nsi) starts it: in a temporary folder. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '../harness/electron'
import { PACKAGED, ROOT_FLAGS } from '../harness/packaged'
import { type Running, startProgram, stopProgram } from '../harness/process'

let root = ''
/** The folder of the `exe`, and the launcher's temporary folder. */
let [home, unpacked] = ['', '']
const started: Running[] = []

test.beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'torus-lab-portable-'))
  ;[home, unpacked] = [join(root, 'home'), join(root, 'unpacked')]
  for (const folder of [home, unpacked]) mkdirSync(folder)
})
test.afterEach(async () => {
  await Promise.all(started.splice(0).map(stopProgram))
  rmSync(root, { recursive: true, force: true, maxRetries: 5 })
})

function launch(args: string[], app = 'torus-lab'): Running {
  const env = {
    PORTABLE_EXECUTABLE_DIR: home,
    PORTABLE_EXECUTABLE_FILE: join(home, `${app}.exe`),
    PORTABLE_EXECUTABLE_APP_FILENAME: app
  }
  const program = startProgram(PACKAGED.program, [...ROOT_FLAGS, ...args], env, unpacked)
  started.push(program)
  return program
}

test('the window and the commands save relative paths beside the exe', async () => {
  const paths = ['--data=keys', '--user-data-dir=profile', '--token-file=token']
  const lab = launch(['--nodes=2', '--sample-keys=3', '--api-port=0', ...paths])
  const [, origin = ''] = await lab.prints(/REST API: (http:\S+)\/api/)
  await lab.prints(/2 nodes are running/)
  await lab.prints(/The window is open\./)
  const command = launch(['snapshot', 'export', 'ring.json', `--at=${origin}`, '--token-file=token'])
  expect(await command.ended, command.output()).toBe(0)
  await stopProgram(lab)
  expect(readdirSync(home).sort()).toEqual(['keys', 'profile', 'ring.json', 'token'])
  expect(JSON.parse(readFileSync(join(home, 'ring.json'), 'utf8')).keys).toHaveLength(3)
  // Electron creates the folder of `--user-data-dir` before the app runs.
  expect(readdirSync(unpacked, { recursive: true }).filter((name) => name !== 'profile')).toEqual([])
})

test('grade runs a submission in its own folder', async () => {
  mkdirSync(join(home, 'class/ada'), { recursive: true })
  const marker = join(root, 'ran')
  writeFileSync(join(home, 'class/ada/node.cjs'), `require('node:fs').writeFileSync(${JSON.stringify(marker)}, '')`)
  const grade = launch(['grade', '--class=class', '--program=node node.cjs', '--out=grades'])
  expect(await grade.ended, grade.output()).toBe(0)
  expect([existsSync(marker), existsSync(join(home, 'grades/grades.csv'))]).toEqual([true, true])
})

test('the variables of another portable app do not move relative paths', async () => {
  expect(await launch(['starter', 'python'], 'terminal').ended).toBe(0)
  expect([existsSync(join(unpacked, 'node.py')), readdirSync(home)]).toEqual([true, []])
})
