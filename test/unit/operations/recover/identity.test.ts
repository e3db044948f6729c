// Which machines a recovery logs in to, and which installer it runs there.
import { expect, test, vi } from 'vitest'
import { planBackup } from '../../../../src/backup/create/plan.ts'
import { NodeUnreachableError } from '../../../../src/clients/ssh/errors.ts'
import { NoClusterIdError } from '../../../../src/clients/zookeeper/session/cluster-id.ts'
import { verifyNodeIdentity } from '../../../../src/cluster/context/dcos-kind.ts'
import { hashPackageIds } from '../../../../src/cluster/dcos/upgrade-script.ts'
import { openLockSession } from '../../../../src/cluster/lock/session.ts'
import { allowAcceptedMachines } from '../../../../src/operations/recover/acceptances.ts'
import { requireAllMasters } from '../../../../src/operations/recover/identify-masters.ts'
import { pinInstallScript } from '../../../../src/operations/recover/install-script.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { manifestOf } from '../../health/seen-cluster.ts'

vi.mock('../../../../src/backup/create/backup-method.ts', () => ({ planBackupByMethod: async () => ({ notes: [] }) }))
vi.mock('../../../../src/cluster/discovery/zookeeper/zookeeper-session.ts', () => ({
  acquireSession: async () => ({ get: async () => ({ data: Buffer.from(newId) }), close() {} }),
}))
const newId = 'bb22cc33-0000-4000-8000-00000000beef'

const refusal = (asked: Promise<unknown>) =>
  asked.then(
    () => 'no refusal',
    error => `${error.message} ${error.next}`,
  )

/** Logs in to masters that print these lines beside their address. */
function logIn(answers: Record<string, string | undefined>, ...accept: string[]) {
  const ctx = { ...fakeContext().ctx, mayBeEmpty: new Set<string>(), temporaryClusterIds: new Set<string>() }
  ctx.hosts.host = async name => {
    const node = ctx.nodes.get(name)
    if (!node || answers[name] === undefined) throw new NodeUnreachableError(name, { what: `${name} can't be reached` })
    const host = { run: async () => ({ exit: 0, stdout: `${answers[name]}\naddresses=${node.address}\n` }) } as never
    await verifyNodeIdentity(host, ctx.file, node, ctx.mayBeEmpty.has(name), ctx.temporaryClusterIds)
    return host
  }
  const accepted = accept.map(what => ({ what, by: 'ann', reason: 'fire' }))
  allowAcceptedMachines(ctx, accepted)
  return refusal(requireAllMasters(ctx, accepted))
}
const masters = { m1: '', m2: 'roles=master\ncluster_id=new-1', m3: 'roles=master\ncluster_id=new-1' }

test('one refusal names all that has to be accepted', async () => {
  expect(await logIn(masters)).toContain("--accept empty-machine --accept cluster-id:new-1 --reason '…'")
  expect(await logIn(masters, 'empty-machine', 'cluster-id:new-1')).toBe('no refusal')
})

test('only the id that was named is accepted', async () => {
  expect(await logIn(masters, 'empty-machine', 'cluster-id:new-2')).toContain('m2 and m3 have the cluster id new-1')
})

test.each([
  ['another role', 'roles=slave\ncluster_id=new-1', 'its DC/OS role is slave'],
  ['another address', 'roles=master\ncluster_id=new-1\ndetect_ip=127.0.9.9', 'detect_ip prints 127.0.9.9'],
  ['no answer', undefined, 'needs every master, since any may have the newest data'],
])('a master with %s is refused, whatever is accepted', async (_, m3, why) => {
  expect(await logIn({ ...masters, m3 }, 'empty-machine', 'cluster-id:new-1')).toContain(why)
})

test('a detect_ip that prints two addresses gets advice about that script', async () => {
  const refused = await logIn({ ...masters, m3: 'roles=master\ndetect_ip=127.0.0.3 172.17.0.1' }, 'empty-machine')

  expect(refused).toMatch(/detect_ip prints "127.0.0.3 172.17.0.1".*make that script print only/)
  expect(refused).not.toContain('compare the cluster file')
})

test('an id that is a command is not offered for typing', async () => {
  expect(await logIn({ ...masters, m3: 'roles=master\ncluster_id=x;reboot' })).toContain(
    "--accept 'cluster-id:x;reboot'",
  )
})

function pin(served: Record<string, string>) {
  const { ctx } = fakeContext({ masters: 1 })
  const run = async (_: string, { args: [url] }: { args: [string] }) =>
    served[url] ? { exit: 0, stdout: served[url] } : { exit: 22, stderr: '404' }
  ctx.hosts.host = async () => ({ run }) as never
  const backup = { ...manifestOf(), objects: [{ content: { kind: 'bootstrap-genconf' } }] } as never
  const installation = {
    version: '2.1.1',
    commit: 'abc',
    packages: hashPackageIds(['a--1']),
    bootstrapUrl: 'http://b',
    resolvers: [],
  }
  return refusal(pinInstallScript(ctx, backup, installation, undefined))
}
const bundle = (commit: string, packages: string) => ({
  'http://b/dcos_install.sh': `#   dcos image commit: ${commit}\n--disable-preflight\ncat <<'EOF' > "/etc/mesosphere/setup-flags/cluster-package-list"\nlist\n`,
  'http://b/package_lists/list.package_list.json': JSON.stringify([packages]),
})

test("the installer must have the backup's version and configuration", async () => {
  expect(await pin(bundle('abc', 'a--1'))).toBe('no refusal')
  expect(await pin(bundle('def', 'a--1'))).toContain('does not install DC/OS 2.1.1')
  expect(await pin(bundle('abc', 'a--2'))).toContain('installs another configuration')
})

test('without a bootstrap host, the refusal says how to make a new one', async () => {
  expect(await pin({})).toMatch(/backup extract \S+ genconf --to .*installer of DC\/OS 2\.1\.1/)
})

test('for the lock, a ZooKeeper with another id is the wrong cluster, unless the id was accepted', async () => {
  const { ctx } = fakeContext()

  expect(await refusal(openLockSession(ctx, undefined))).toMatch(/wrong cluster.*dcosctl recover/)
  await expect(openLockSession({ ...ctx, temporaryClusterIds: new Set([newId]) }, undefined)).rejects.toThrow(
    NoClusterIdError,
  )
})

test('no backup is taken of masters that a recovery holds', async () => {
  const { ctx } = fakeContext({ store: { where: '/srv/backups' } as never })
  ctx.hosts.host = async name =>
    ({ run: async () => ({ exit: 0, stdout: name === 'm2' ? 'held=yes\n' : '' }) }) as never

  expect(await refusal(planBackup(ctx))).toContain('A recovery has not finished on m2')
})
