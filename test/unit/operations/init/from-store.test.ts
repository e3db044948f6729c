// The control host is lost, and ZooKeeper with it: what a new host gets back from the store alone, and from whom it takes it.
// @module-tag slow
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { generateIdentity, identityToRecipient } from 'age-encryption'
import { expect, test, vi } from 'vitest'
import { stringify } from 'yaml'
import { openObjectSource } from '../../../../src/backup/objects/open-and-decode.ts'
import { loadClusterFile } from '../../../../src/cluster/config/load.ts'
import { formatSshPublicKey, type PrivateSshKey, sshKeyFingerprint } from '../../../../src/formats/ssh-key.ts'
import { type InitFromStoreOptions, recoverClusterFileFromStore } from '../../../../src/operations/init/from-store.ts'
import { createAgeEncrypter } from '../../../../src/store/age.ts'
import { createBackupWriter } from '../../../../src/store/backup-writer.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import type { Store } from '../../../../src/store/store.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { scratch } from '../../../utils/scratch.ts'
import { ownKey, strangersKey } from '../../../utils/signing.ts'
import { doubleStore } from '../../store/double-store.ts'
import { backupAt } from '../../store/history.ts'
import { circumstances } from '../../store/sample-backup.ts'

const identity = await generateIdentity()
const recipient = await identityToRecipient(identity)
const hostKey = formatSshPublicKey(strangersKey.publicKey)

/** As an operator has it: with comments, and known hosts in a file of their own. */
async function controlHost(master: string, more: object) {
  const folder = scratch()
  const knownHosts = join(folder, 'known_hosts')
  writeFileSync(knownHosts, `${master} ${hostKey}\n`)
  const { cluster } = fakeContext().ctx.file
  const masters = [{ name: 'm1', address: master }]
  const ssh = { knownHosts: [knownHosts], config: '/dev/null' }
  const path = join(folder, 'dcosctl.yaml')
  writeFileSync(path, `# ours since 2019\n${stringify({ cluster, masters, ssh, encryption: [recipient], ...more })}`)
  return (await loadClusterFile([{ path, isFound: false }])).file
}

async function take(
  store: Store,
  backup: string,
  master: string,
  signedBy: PrivateSshKey | 'nobody',
  more = {},
): Promise<void> {
  const ctx = { ...fakeContext().ctx, file: await controlHost(master, more) }
  const place = {
    store,
    cluster: ctx.file.cluster,
    backup,
    encryption: createAgeEncrypter([recipient]),
    readBack: true,
  }
  const writer = createBackupWriter({ ...place, signedBy })
  for (const [name, what] of [
    ['control/dcosctl.yaml', 'cluster-file'],
    ['control/known_hosts', 'known-hosts'],
  ] as const) {
    const { plain, content } = await openObjectSource(
      ctx,
      { name, what, from: 'control' },
      new AbortController().signal,
      backup,
    )
    await writer.object(name, plain, content)
  }
  await writer.commit(circumstances)
}

const [monday, tuesday, wednesday] = [backupAt('2026-11-23T02'), backupAt('2026-11-24T02'), backupAt('2026-11-25T02')]

async function newHost(from: Pick<InitFromStoreOptions, 'from' | 'endpoint'>) {
  const folder = scratch()
  const identityFile = join(folder, 'age.key')
  writeFileSync(identityFile, identity)
  const config = join(folder, 'dcosctl.yaml')
  const lost = { ...from, region: undefined, identity: identityFile, name: undefined }
  return { folder, config, init: (signer: string) => recoverClusterFileFromStore({ ...lost, signer }, config) }
}

test.each(['a directory', 'S3'])(
  'from %s: the cluster file with its comments, the known hosts, and whose backups to trust',
  async kind => {
    const root = scratch()
    const { double, store } =
      kind === 'S3' ? await doubleStore() : { double: undefined, store: createDirectoryStore(root) }
    if (double) {
      vi.stubEnv('AWS_ACCESS_KEY_ID', double.accessKey)
      vi.stubEnv('AWS_SECRET_ACCESS_KEY', double.secretKey)
    }
    await take(store, monday, '192.0.2.1', ownKey)
    await take(store, tuesday, '192.0.2.2', ownKey)
    await take(store, wednesday, '203.0.113.66', strangersKey)
    const { config, init } = await newHost({ from: double ? 's3://backups' : root, endpoint: double?.endpoint })

    const back = await init(sshKeyFingerprint(ownKey.publicKey))

    expect(back).toMatchObject({ backup: tuesday, cluster: 'orchard' })
    const { file } = await loadClusterFile([{ path: config, isFound: false }])
    expect(file.masters).toMatchObject([{ address: '192.0.2.2' }])
    expect(file.ssh.knownHosts).toEqual([back.knownHosts])
    expect(file.signers).toEqual([expect.stringContaining(formatSshPublicKey(ownKey.publicKey))])
    expect(readFileSync(config, 'utf8')).toContain('# ours since 2019')
    expect(readFileSync(back.knownHosts ?? '', 'utf8')).toContain(`192.0.2.2 ${hostKey}`)
    vi.unstubAllEnvs()
  },
)

test('nothing is written from backups that the named signer did not sign', async () => {
  const root = scratch()
  await take(createDirectoryStore(root), monday, '203.0.113.66', strangersKey)
  await take(createDirectoryStore(root), tuesday, '203.0.113.66', 'nobody')
  const { folder, init } = await newHost({ from: root, endpoint: undefined })

  await expect(init(sshKeyFingerprint(ownKey.publicKey))).rejects.toThrow('None of the 2 backups of orchard')
  await expect(init('SHA256:short')).rejects.toMatchObject({ code: 'USAGE' })
  expect(readdirSync(folder)).toEqual(['age.key'])
})

test("if the cluster file can't be written, the known hosts don't stay in the way of the next try", async () => {
  const root = scratch()
  await take(createDirectoryStore(root), monday, '192.0.2.1', ownKey)
  const { config, init } = await newHost({ from: root, endpoint: undefined })
  writeFileSync(config, 'appeared meanwhile')

  await expect(init(sshKeyFingerprint(ownKey.publicKey))).rejects.toThrow("can't be written")

  rmSync(config)
  expect(await init(sshKeyFingerprint(ownKey.publicKey))).toMatchObject({ backup: monday })
})

test.each([
  ['is missing', (path: string) => rmSync(path)],
  ['was changed', (path: string) => writeFileSync(path, readFileSync(path).fill('x', 200, 204))],
])('if the cluster file of the newest backup %s, it takes the one before, and says so', async (fault, damage) => {
  const root = scratch()
  await take(createDirectoryStore(root), monday, '10.0.0.1', ownKey)
  await take(createDirectoryStore(root), tuesday, '10.0.0.2', ownKey)
  damage(join(root, 'orchard', tuesday, 'control/dcosctl.yaml.zst.age'))
  const { init } = await newHost({ from: root, endpoint: undefined })

  expect(await init(sshKeyFingerprint(ownKey.publicKey))).toMatchObject({
    backup: monday,
    notes: [`${tuesday} was skipped: control/dcosctl.yaml.zst.age ${fault}.`],
  })
})

test('from a second store, it says that the new file names another main store', async () => {
  const root = scratch()
  await take(createDirectoryStore(root), monday, '10.0.0.1', ownKey, { store: { directory: '/srv/lost' } })
  const { init } = await newHost({ from: root, endpoint: undefined })

  expect((await init(sshKeyFingerprint(ownKey.publicKey))).notes).toEqual([
    expect.stringContaining(`still names /srv/lost as the main store, not ${root}`),
  ])
})

test('a backup brings no hooks to the new host', async () => {
  const root = scratch()
  await take(createDirectoryStore(root), monday, '192.0.2.1', ownKey, { hooks: { beforeNode: 'leave-balancer' } })
  const { config, init } = await newHost({ from: root, endpoint: undefined })

  const result = await init(sshKeyFingerprint(ownKey.publicKey))

  expect(readFileSync(config, 'utf8')).not.toContain('leave-balancer')
  expect(JSON.stringify(result)).toContain('Its hooks are left out')
})
