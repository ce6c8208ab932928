/**
 * The command line on any system, in a folder whose name has spaces and accents. These tests use Node's own runner,
 * because Vitest does not load under Wine. `PYTHON` names a Python for the tests that need one.
 */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { copyFileSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, afterEach, test } from 'node:test'
import {
  PACKAGE,
  ROOT,
  becomesIdeal,
  cli,
  isAlive,
  killAll,
  prints,
  serve,
  start,
  startNode,
  until
} from './harness.mjs'

const { PYTHON } = process.env
const isWindows = process.platform === 'win32'
const reference = (name) => join(ROOT, 'e2e/programs/reference', name)
const valueOf = async (key, at) => (await cli(['get', key, ...at])).bytes.toString().trim()

const folder = mkdtempSync(join(tmpdir(), 'travaux dirigés '))
process.chdir(folder)
afterEach(killAll)
after(async () => {
  process.chdir(tmpdir())
  await until('the end of the programs that run in the folder', removeFolder)
})

/** Windows keeps a process's current folder, and the programs of a killed lab end a moment after it. */
function removeFolder() {
  try {
    rmSync(folder, { recursive: true, force: true })
    return true
  } catch (error) {
    if (['EBUSY', 'EPERM'].includes(error.code)) return false
    throw error
  }
}

test('a served lab keeps text and bytes unchanged, imports a spreadsheet and exports a snapshot', async () => {
  const { at, url } = await serve('--nodes', '4')
  await cli(['put', 'clé 日本', 'Zürich', ...at])
  assert.equal(await valueOf('clé 日本', at), 'Zürich')
  // Windows' text mode would change the line ends, and stop at 26.
  const bytes = Buffer.from([0, 10, 13, 10, 26, 255])
  await cli(['put', 'bytes', ...at], { input: bytes })
  assert.deepEqual((await cli(['get', 'bytes', ...at])).bytes, bytes)
  writeFileSync('clés.csv', '\ufeffkey;value\r\ncity;Genève\r\n')
  await cli(['import', 'clés.csv', ...at])
  assert.equal(await valueOf('city', at), 'Genève')
  writeFileSync('état.torus.json', 'an older file')
  await cli(['snapshot', 'export', 'état.torus.json', '--record', ...at])
  await cli(['snapshot', 'check', 'état.torus.json'])
  assert.match((await cli(['serve', '--port', new URL(url).port, '--no-open'], { code: 2 })).text, /port in use/)
})

test('commands that call a lab end with their own exit code', async () => {
  const { at, url } = await serve('--nodes', '3')
  writeFileSync('two.csv', 'a,1\nb,2\n')
  for (const line of ['import two.csv', 'put a 2', 'get a', 'lookup a', 'delete a', 'status', 'snapshot export'])
    await cli([...line.split(' '), ...at])
  await cli(['get', 'a', ...at], { code: 1 })
  writeFileSync('wrong.token', 'not-the-token-of-this-lab')
  await cli(['status', '--at', url, '--token-file', 'wrong.token'], { code: 2 })
  const unread = start(['status', ...at])
  unread.child.stdout.destroy()
  assert.equal((await unread.ended).code, 141, unread.text)
})

for (const line of ['serve --port 0 --no-open --nodes 1 --sample-keys 0', 'node --listen 0 --http 0'])
  test(`${line.split(' ')[0]} ends with its own exit code after exporting traces`, async (t) => {
    let exports = 0
    // Node can abort only once its HTTP parser has had enough work, which otherwise takes many exports.
    const padding = Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`x-padding-${i}`, 'x']))
    const collector = createServer((request, response) =>
      request.resume().on('end', () => (exports++, response.writeHead(200, padding).end('{}')))
    )
    await once(collector.listen(0, '127.0.0.1'), 'listening')
    t.after(() => collector.close())
    const otlp = `http://127.0.0.1:${collector.address().port}`
    const command = start([...line.split(' '), '--token-file', 'traces.token', '--otlp', otlp], { hasChannel: true })
    const url = await prints(command, /(http:\S+)\/api/)
    const headers = { authorization: `Bearer ${readFileSync('traces.token', 'utf8').trim()}` }
    const get = async (path) => (await fetch(`${url}${path}`, { headers })).text()
    await until('a request in the metrics', async () => {
      await get('/api/keys/absent')
      return /^torus_lookup_hops_count\S* [1-9]/m.test(await get('/metrics'))
    })
    // A signal would kill a Windows process outright. This stops it gracefully, so it exports the queued spans.
    command.child.disconnect()
    assert.equal((await command.ended).code, 0, command.text)
    assert.ok(exports > 0, command.text)
  })

test('a key survives the node through which it was put', async () => {
  const first = await startNode('--replicas', '3')
  const [second, third] = await Promise.all([1, 2].map(() => startNode('--replicas', '3', '--join', first.address)))
  await becomesIdeal(first.at)
  await cli(['put', 'city', 'Bern', ...second.at])
  await second.kill()
  await until(
    'the value',
    async () => (await start(['get', 'city', ...third.at]).ended).bytes.toString().trim() === 'Bern'
  )
  await cli(['get', 'absent', ...third.at], { code: 1 })
})

test('a data folder is locked, survives a kill, and is emptied by a reset', async () => {
  const data = ['--data', 'données du labo']
  const killed = await serve('--nodes', '3', '--sample-keys', '0', ...data)
  await cli(['put', 'city', 'Bern', ...killed.at])
  const second = start(['serve', '--port', '0', '--no-open', ...data])
  await prints(second, /(data folder is in use)/)
  await killAll()
  const lab = await serve(...data)
  assert.equal(await valueOf('city', lab.at), 'Bern')
  await lab.call('lab.reset', { confirm: true })
  await lab.kill()
  assert.deepEqual(
    readdirSync(data[1], { recursive: true }).filter((name) => /^nodes./.test(name)),
    []
  )
})

test('an encrypted data folder that lost its manifest is recovered', async () => {
  writeFileSync('phrase', 'a long passphrase\r\n')
  const args = ['--data', 'nœud 日本', '--passphrase-file', 'phrase']
  const killed = await startNode(...args)
  await cli(['put', 'city', 'Bern', ...killed.at])
  await killed.kill()
  for (const name of readdirSync(args[1])) if (name.startsWith('MANIFEST')) rmSync(join(args[1], name))
  assert.equal(await valueOf('city', (await startNode(...args)).at), 'Bern')
})

test('a node in a process crashes, restarts and leaves, and does not outlive the lab', async () => {
  const lab = await serve('--nodes', '3')
  const { node } = await lab.call('node.add', { process: true })
  await becomesIdeal(lab.at)
  if (isWindows) assert.match(JSON.stringify(await lab.call('node.hang', { node: node.id }, 409)), /Windows/)
  await lab.call('node.crash', { node: node.id })
  await until('the end of the process', () => !isAlive(node.process.pid))
  await lab.call('node.restart', { node: node.id })
  await becomesIdeal(lab.at)
  await lab.call('node.leave', { node: node.id })
  const { node: last } = await lab.call('node.add', { process: true })
  await lab.kill()
  await until('the end of the orphan', () => !isAlive(last.process.pid))
})

test('nodes with certificates and tokens serve a client', async () => {
  writeFileSync('client.token', (await cli(['token', '--ring-secret', 'secret é', '--role', 'client'])).bytes)
  await cli(['cert', '--tls', 'autorité', '--role', 'client', '--out', 'client é'])
  const secured = ['--tls', 'autorité', '--ring-secret', 'secret é']
  const first = await startNode(...secured)
  const second = await startNode(...secured, '--join', first.address)
  const client = ['--tls', 'client é', '--token-file', 'client.token']
  await cli(['put', 'city', 'Bern', ...first.at, ...client])
  assert.equal(await valueOf('city', [...second.at, ...client]), 'Bern')
})

test('a scenario passes on sockets and in the simulator', async () => {
  const scenario = join(PACKAGE, 'resources/scenarios/crash-of-an-owner.jsonc')
  await cli(['scenario', scenario, '--junit', 'résultat.xml'])
  assert.match(readFileSync('résultat.xml', 'utf8'), /failures="0"/)
  await cli(['scenario', scenario, '--sim'])
})

test('the starter fails its levels, a solution passes one, and a mistyped program is a usage error', async () => {
  const cwd = 'élèves/groupe é'
  await cli(['starter', 'javascript', cwd])
  await cli(['levels', '--program', 'node node.mjs', '--level', '1'], { cwd, code: 1 })
  copyFileSync(reference('iterative.mjs'), join(cwd, 'node.mjs'))
  await cli(['levels', '--program', `"${process.execPath}" node.mjs`, '--level', '1'], { cwd })
  const { text } = await cli(['levels', '--program', 'pyhton node.py', '--level', '1'], { code: 2 })
  assert.match(text, /pyhton/)
})

test('a node in Python keeps accents', { skip: PYTHON === undefined && 'PYTHON is not set' }, async () => {
  copyFileSync(reference('iterative.py'), 'chord.py')
  const { at } = await serve('--nodes', '1', '--sample-keys', '0', '--program', `${PYTHON} chord.py`)
  await cli(['put', 'city', 'Zürich', ...at])
  assert.equal(await valueOf('city', at), 'Zürich')
})
