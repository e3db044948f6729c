// Which archives are taken, and who gets the login.
import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { resolve } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { sendSmallRequest } from '../../../../src/clients/http/small-request.ts'
import { findArchiveProblem, loadArchive } from '../../../../src/operations/members/archive.ts'
import { parseUpgradeRequest } from '../../../../src/operations/members/upgrade-request.ts'
import fc from '../../../utils/fast-check.ts'
import { fakeEnsemble } from '../../cluster/ensemble/fake-ensemble.ts'
import { archiveOf, saved, topOf } from './archives.ts'

const load = (archive: { source: string; sha512: string }, ctx = fakeEnsemble().ctx) =>
  loadArchive(ctx, archive, '3.9.5')
const top = topOf('3.9.5')

test('an archive with the right digest and version is taken, also as macOS packs it', async () => {
  const archive = await archiveOf('3.9.5', [{ name: `._${top}` }, { name: './', type: 'directory' }])

  expect(await load(archive)).toEqual(archive.bytes)
})

test('another digest is refused', async () => {
  await expect(load({ ...(await archiveOf('3.9.5')), sha512: '0'.repeat(128) })).rejects.toThrow(
    'is not the archive with this SHA-512',
  )
})

test.each([
  [{ name: `${top}/../../etc/passwd` }, 'leaves the folder'],
  [{ name: `/${top}/x` }, 'leaves the folder'],
  [{ name: `${top}/conf/x`, type: 'symlink', linkname: '/etc' }, 'is no file or folder, but a symlink'],
  [{ name: `${top}/x`, type: 'link', linkname: '/etc/shadow' }, 'is no file or folder, but a link'],
  [{ name: `${top}/x`, type: 'block-device' }, 'is no file or folder'],
  [{ name: 'other/x' }, 'does not hold exactly one folder'],
  [{ name: `${top}/lib/zookeeper-3.8.6.jar` }, 'holds 3.9.5 and 3.8.6, not 3.9.5'],
] as const)('the entry %j is refused', async (entry, message) => {
  await expect(load(await archiveOf('3.9.5', [entry]))).rejects.toThrow(message)
})

test('what is not the binary release of this version is refused with the name of the right file', async () => {
  const { bytes } = await archiveOf('3.9.5')

  await expect(load(await archiveOf('3.8.6'))).rejects.toMatchObject({
    message: expect.stringContaining('it holds 3.8.6, not 3.9.5'),
    next: ['take apache-zookeeper-3.9.5-bin.tar.gz as Apache has published it'],
  })
  await expect(load(await archiveOf('3.9.5', [], ['pom.xml']))).rejects.toThrow('like the archive of its source')
  await expect(load(saved(Buffer.from('<html>')))).rejects.toThrow('is not a whole .tar.gz')
  await expect(load(saved(bytes.subarray(0, -30)))).rejects.toThrow('is not a whole .tar.gz')
})

test('whatever its name, an entry is accepted only below the one folder', async () => {
  const names = fc.array(fc.constantFrom('..', '.', '', top, 'lib', 'x'), { minLength: 1, maxLength: 5 })
  await fc.assert(
    fc.property(names, async parts => {
      const name = `${parts.join('/')}/file`
      const problem = await findArchiveProblem((await archiveOf('3.9.5', [{ name }])).bytes, '3.9.5')
      if (problem === undefined) expect(resolve('/here', name)).toMatch(`/here/${top}/`)
    }),
    { numRuns: 60 },
  )
})

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

test('only the server of the cluster file gets the login, also after a redirect', async () => {
  const { bytes, sha512 } = await archiveOf('3.9.5')
  const logins: Record<string, string | undefined> = {}
  const other = await serve((request, response) => {
    logins.other = request.headers.authorization
    response.end(bytes)
  })
  const ours = await serve((request, response) => {
    logins.ours = request.headers.authorization
    response.writeHead(request.headers.authorization ? 302 : 401, { location: `${other}/zk.tgz` }).end()
  })
  const { ctx } = fakeEnsemble()
  ctx.file.upgrade.archiveServer = { url: ours, login: { env: 'LOGIN' } }
  vi.stubEnv('LOGIN', 'ann:p@ss:%41')
  onTestFinished(() => void vi.unstubAllEnvs())

  expect(await load({ source: `${ours}/zk.tgz`, sha512 }, ctx)).toEqual(bytes)
  expect(logins).toEqual({ ours: `Basic ${btoa('ann:p@ss:%41')}`, other: undefined })
  await expect(load({ source: `${ours}/zk.tgz`, sha512 })).rejects.toThrow(
    'answered 401; a login goes into upgrade.archiveServer',
  )
})

test('a server that says nothing is given up, and one that sends slowly is not', async () => {
  const url = await serve((request, response) => {
    if (request.url === '/slow') response.flushHeaders()
  })
  const get = (path: string, answerTimeoutMs: number) =>
    sendSmallRequest(
      new URL(path, url),
      { method: 'GET', timeoutMs: 60_000, answerTimeoutMs },
      { env: {}, warn: () => {} },
    )

  await expect(get('/silent', 10)).rejects.toThrow('no answer within 0.01 s')
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const { response } = await get('/slow', 10)
  vi.advanceTimersByTime(100)
  expect(response.socket.destroyed).toBe(false)
  response.destroy()
})

const sha512 = 'ab'.repeat(64)

test.each([
  [{}, 'Say which version'],
  [{ to: '3.9' }, '--to takes a version such as 3.9.7'],
  [{ to: '3.9.5' }, 'Say how 3.9.5 is installed'],
  [{ to: '3.9.5', archive: 'zk.tgz', sha512: 'abc' }, '128 hexadecimal digits'],
  [{ to: '3.9.5', archive: 'https://ann:sesame@mirror.example/zk.tgz', sha512 }, 'has a login or a query'],
  [{ to: '3.9.5', archive: 'https://mirror.example/zk.tgz?token=sesame', sha512 }, 'has a login or a query'],
  [{ to: '3.9.5', archive: 'ftp://mirror.example/zk.tgz', sha512 }, 'is not an http or https URL'],
  [{ to: '3.9.5', installCommand: 'curl https://ann:sesame@mirror.example/x' }, 'has a password in a URL'],
  [{ to: '3.9.5', installCommand: 'true\rrm x' }, 'invisible characters'],
  [{ to: '3.9.5', installCommand: ' ' }, 'is empty'],
])('the flags %j are refused', (flags, message) => {
  const parse = () => parseUpgradeRequest(fakeEnsemble().ctx.file, flags)

  expect(parse).toThrow(message)
  expect(parse).not.toThrow('sesame')
})

test('the line of a .sha512 file is a digest, and a variable in a URL is no password', () => {
  const { file } = fakeEnsemble().ctx
  const command = 'curl https://ann:$PASSWORD@mirror.example/x'

  expect(
    parseUpgradeRequest(file, { to: '3.9.5', archive: '/zk.tgz', sha512: `${sha512.toUpperCase()}  zk.tgz\n` }),
  ).toEqual({
    to: '3.9.5',
    archive: { source: '/zk.tgz', sha512 },
  })
  expect(parseUpgradeRequest(file, { to: '3.9.5', installCommand: command })).toEqual({
    to: '3.9.5',
    command,
    timeLimit: 3600,
  })
})
