// Whose cluster file is used, and which machine gets to see the sudo password.
import { chmod, chown, mkdir, stat, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { withClusterFromFile } from '../../src/cli/open-cluster.ts'
import { formatKnownHostsName } from '../../src/clients/ssh/known-hosts.ts'
import { type CurrentUser, getCurrentUser } from '../../src/cluster/config/file-trust.ts'
import { listConfigLocations, loadClusterFile, parseClusterFile } from '../../src/cluster/config/load.ts'
import { fakeServer } from '../unit/clients/ssh/fake-server.ts'
import { makeKey } from '../unit/clients/ssh/keys.ts'
import { scratch } from '../utils/scratch.ts'

const text = `cluster: { name: orchard, id: 0b767f2a-77c7-4076-9e05-c6ad8e28c8a0 }
masters: [{ name: m1, address: 127.0.0.1 }]
ssh: { user: core }
`

const me = getCurrentUser({})
const asRoot: CurrentUser = { uid: 0, sudoUid: undefined }

async function clusterFile(mode: number): Promise<string> {
  const path = join(scratch(), 'dcosctl.yaml')
  await writeFile(path, text)
  await chmod(path, mode)
  return path
}

/** Makes the file somebody else's, or, where the tests may not, looks at it as somebody else. */
async function asStranger(path: string): Promise<CurrentUser> {
  if (me.uid !== 0) return { uid: me.uid + 1000, sudoUid: undefined }
  await chown(path, 4321, 4321)
  return me
}

const found = (path: string, account: CurrentUser) =>
  loadClusterFile(listConfigLocations(undefined, {}, join(path, '..')), account)
const named = (path: string, account: CurrentUser) => loadClusterFile(listConfigLocations(path, {}, '/'), account)
const used = { file: { cluster: { name: 'orchard' } } }
const refused = (why: string) => ({ code: 'USAGE', message: expect.stringContaining(why) })

test('a cluster file in the current folder is used if it is ours', async () => {
  expect(await found(await clusterFile(0o644), me)).toMatchObject(used)
})

test("a stranger's file in the current folder is refused, and used once it is named", async () => {
  const path = await clusterFile(0o644)
  const account = await asStranger(path)
  const { uid } = await stat(path)

  await expect(found(path, account)).rejects.toMatchObject(refused(`it belongs to user ${uid}`))
  expect(await named(path, account)).toMatchObject(used)
})

test('root after sudo uses the file of whoever typed sudo; nobody else can claim to have done so', async () => {
  const path = await clusterFile(0o644)
  const account = await asStranger(path)
  const { uid } = await stat(path)

  expect(await found(path, { ...account, sudoUid: uid })).toMatchObject(used)
  const geteuid = vi.spyOn(process as { geteuid(): number }, 'geteuid')
  onTestFinished(() => geteuid.mockRestore())
  const sudoUidAs = (own: number) => {
    geteuid.mockReturnValue(own)
    return getCurrentUser({ SUDO_UID: '1000' }).sudoUid
  }
  expect([sudoUidAs(0), sudoUidAs(4321)]).toEqual([1000, undefined])
})

test('a file that everybody can write is refused, even one that was named', async () => {
  const path = await clusterFile(0o646)

  await expect(found(path, me)).rejects.toMatchObject(refused('everybody can write it'))
  await expect(named(path, me)).rejects.toMatchObject(refused('everybody can write it'))
})

test('root uses none that a group can write, unless it was named', async () => {
  const path = await clusterFile(0o664)
  const { uid } = await stat(path)

  await expect(found(path, { ...asRoot, sudoUid: uid })).rejects.toMatchObject(refused('its group can write it'))
  expect(await named(path, asRoot)).toMatchObject(used)
})

test("a stranger's link to a file of ours is refused", async () => {
  const ours = await clusterFile(0o644)
  const folder = scratch()
  await mkdir(join(folder, 'trap'))
  const link = join(folder, 'trap', 'dcosctl.yaml')
  await symlink(ours, link)
  expect(await found(link, me)).toMatchObject(used)
  if (me.uid !== 0) return
  const { lchown } = await import('node:fs/promises')
  await lchown(link, 4321, 4321)

  await expect(found(link, me)).rejects.toMatchObject(refused('link'))
})

test('a machine that is not the one we mean never sees the sudo password', async () => {
  const folder = scratch()
  const [hostKey, userKey] = [await makeKey(folder, 'host_key'), await makeKey(folder, 'user_key')]
  const server = await fakeServer({ hostKey, accepts: userKey })
  onTestFinished(() => server.close())
  await writeFile(join(folder, 'known_hosts'), `${formatKnownHostsName('127.0.0.1', server.port)} ${hostKey.public}\n`)
  const asked = join(folder, 'password-was-read')
  const parsed = parseClusterFile(`
cluster: { name: orchard, id: 0b767f2a-77c7-4076-9e05-c6ad8e28c8a0 }
masters: [{ name: m1, address: 127.0.0.1, port: ${server.port} }]
ssh:
  user: core
  identities: [${userKey.file}]
  knownHosts: [${join(folder, 'known_hosts')}]
  config: ${join(folder, 'config')}
  sudoPassword: { command: "touch ${asked}; echo hunter2" }
`)
  if (!('file' in parsed)) throw new Error(JSON.stringify(parsed.findings))

  await expect(withClusterFromFile(parsed.file, ctx => ctx.hosts.host('m1'))).rejects.toThrow(
    'is not the one in the cluster file',
  )

  expect(server.commands.join('\n')).not.toContain('sudo')
  await expect(stat(asked)).rejects.toThrow('ENOENT')
})
