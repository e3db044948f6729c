// The life of an ensemble that dcosctl knows by its connection string alone: whole commands, on real servers.
// @module-tag heavy
import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { hangLimitMs } from '../../utils/hang-limit.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import { type Ensemble, ensembleUnavailable, startEnsemble } from '../clients/zookeeper/ensemble.ts'
import { connectAsApplication } from '../clients/zookeeper/plain-client.ts'
import { saslPasswords, securedUnavailable, startSecuredServer } from '../clients/zookeeper/secured.ts'
import { commandsIn } from './commands-in-folder.ts'

const options = { ...unless(ensembleUnavailable ?? notInstalled(['ssh-keygen'])), timeout: 4 * hangLimitMs }

describe('an ensemble without SSH', options, () => {
  let ensemble: Ensemble
  let folder: string
  let servers: string[]
  let app: Awaited<ReturnType<typeof connectAsApplication>>
  const { dcosctl, expectRun } = commandsIn(() => folder)

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-connect-'))
    ensemble = await startEnsemble({ members: 3, tickTime: 2000 })
    servers = ensemble.members.map(({ port }) => `127.0.0.1:${port}`)
    app = await connectAsApplication(ensemble.members)
    for (const path of ['/other', '/apps', '/apps/solr', '/apps/solr/queue']) await app.create(path)
    await app.set('/apps/solr', 'root')
    await app.create('/apps/solr/books', 'first')
    await app.create('/apps/solr/leader', 'me', 'ephemeral')
    for (let item = 0; item < 3; item++) await app.delete(await app.create('/apps/solr/queue/item-', '', 'sequential'))
  }, 2 * hangLimitMs)
  afterAll(async () => {
    await app?.close()
    await ensemble?.stop()
    rmSync(folder, { recursive: true, force: true })
  })

  test('init refuses a chroot that is missing and a server that is down, and writes nothing', async () => {
    await expectRun(`init --connect ${servers}/apps/sorl`, 10, '/apps/sorl does not exist')
    await expectRun(`init --connect ${servers},127.0.0.1:1`, 10, 'nothing listens on')
    expect(existsSync(join(folder, 'dcosctl.yaml'))).toBe(false)
  })

  test('init, check and status', async () => {
    await expectRun(`init --connect ${servers}/apps/solr --name solr --store backups --no-encryption`, 0, '3 servers')
    await expectRun('check', 0, /leads, 2 follow.*3 znodes of applications directly below \/apps\/solr/)
    const { members, causes } = JSON.parse(await expectRun('status --json', 0))
    expect(members.map(({ address }: { address: string }) => address)).toEqual(servers)
    expect(causes).toEqual([])
  })

  test('one follower is enough, and init says that there are more', async () => {
    const modes = await Promise.all(ensemble.members.map(ensemble.mode))
    await expectRun(`init --connect ${servers[modes.indexOf('follower')]} --config one.yaml`, 0, 'has 3 servers')
    await expectRun('check --config one.yaml', 0, 'the leader is another server')
  })

  test('a backup has what is below the chroot, and opens in every command', async () => {
    await expectRun('backup', 0)
    await expectRun('backup list', 0, / all /)
    const [header, ...znodes] = (await expectRun('inspect zookeeper latest --json', 0))
      .trim()
      .split('\n')
      .map(line => JSON.parse(line))
    expect(header).toMatchObject({ claim: 'exact', ephemerals: 1 })
    expect(znodes.map(({ path }) => path)).toEqual(['/', '/books', '/leader', '/queue'])
    const drill = await expectRun('backup verify --drill', 0, '4 znodes compared')
    expect(drill.split('\n').filter(line => /scratch|compared/.test(line) && line.length > 80)).toEqual([])
    await expectRun('backup diff latest --exit-code', 0, 'no difference')
    await app.set('/apps/solr/books', 'second')
    await expectRun('backup diff latest --exit-code', 3, '/books')
  })

  test.each(['node exec --members -- true', 'backup --way files', 'backup verify --drill-on x'])(
    '%s says that it needs a shell',
    async line => {
      await expectRun(line, 2, 'needs a shell on the servers, and solr is reached by its connection string alone.')
    },
  )

  test('restore --node says how to rebuild one of three servers by hand', async () => {
    await expectRun('restore --only zookeeper --node x', 2, /needs a shell.*while the others serve, stop x/)
  })

  test('a restore shows the servers and what they hold, and asks', async () => {
    const restore = 'restore latest --only path:/books --how overwrite'
    await expectRun(
      `${restore} --plan`,
      0,
      new RegExp(`${servers[2]}: \\w+, 3.*/apps/solr holds /books, /leader, /queue`),
    )
    await expectRun(restore, 10, /holds \/books.*--confirm solr/)
    expect(await app.get('/apps/solr/books')).toBe('second')
    await expectRun(`${restore} --confirm solr`, 0)
    expect(await app.get('/apps/solr/books')).toBe('first')
  })

  test('below a chroot, /zookeeper is a znode like any other', async () => {
    const restore = 'restore latest --only path:/books --into /zookeeper --confirm solr'

    await expectRun(restore, 0)

    expect(await app.get('/apps/solr/zookeeper')).toBe('first')
    await app.delete('/apps/solr/zookeeper')
  })

  test('everything is restored only where nothing is', async () => {
    await expectRun('restore latest --only zookeeper --confirm solr', 10, /only into an empty ensemble.*--how mirror/)
  })

  test('a container without a lasting state folder signs with the key that it is given', async () => {
    const keys = join(folder, 'keys')
    mkdirSync(keys)
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', 'cronjob', '-f', join(keys, 'mounted')])
    chmodSync(join(keys, 'mounted'), 0o440)
    symlinkSync('mounted', join(keys, 'signing-key'))
    const file = readFileSync(join(folder, 'dcosctl.yaml'), 'utf8').replace(/backups$/m, 'pods')
    writeFileSync(join(folder, 'pod.yaml'), `${file}\nretention: { keep: { last: 1 } }\n`, { mode: 0o600 })
    mkdirSync(join(folder, 'pods'))
    const pod = (name: string) => ({
      XDG_STATE_HOME: join(folder, name),
      DCOSCTL_CONFIG: 'pod.yaml',
      DCOSCTL_SIGNING_KEY: join(keys, 'signing-key'),
    })

    for (const night of ['monday', 'tuesday']) {
      expect(await dcosctl('backup --quiet', pod(night))).toMatchObject({ exit: 0, said: ' ' })
      // Names tell the time in seconds. Of two backups from one second, prune may keep both.
      await pause(1000)
    }
    await expectRun('backup prune', 0, '', pod('wednesday'))

    const { whole } = JSON.parse(await expectRun('backup list --json', 0, '', pod('thursday')))
    expect(whole).toHaveLength(1)
    const { signed } = JSON.parse(await expectRun('backup show --json', 0, '', pod('friday')))
    expect(signed).toMatchObject({ by: 'trusted' })
  })

  test('a user who may only read gets a backup without a lock, and no restore', async () => {
    await app.create('/locked')
    await app.create('/locked/a')
    await app.makeReadOnly('/locked')
    const config = '--config locked.yaml'
    await expectRun(`init --connect ${servers}/locked --name locked --store locked --no-encryption ${config}`, 0)

    await expectRun(`check ${config}`, 0, 'without a lock')
    await expectRun(`backup ${config}`, 0)
    await expectRun(`backup show ${config}`, 0, /without a lock/i)
    await app.set('/locked/a', 'newer')
    await expectRun(`restore latest --only path:/a --how overwrite --confirm locked ${config}`, 10)
    expect(await app.get('/locked/a')).toBe('newer')
  })

  test('mutual TLS and SASL work from init to a restore', unless(securedUnavailable), async () => {
    const { ensemble, ca, client, securePort } = await startSecuredServer(folder, ['sessionRequireClientSASLAuth=true'])
    onTestFinished(() => ensemble.stop())
    writeFileSync(join(folder, 'password'), saslPasswords.kafka, { mode: 0o600 })
    const env = { DCOSCTL_CONFIG: 'secured.yaml' }
    const init = `init --connect 127.0.0.1:${securePort} --name secured --store secured --no-encryption`
    const tls = `--tls-ca ${ca.cert} --tls-cert ${client.cert} --tls-key ${client.key}`
    const named = `${tls} --tls-server-name zk1.example.com`

    await expectRun(init, 10, '--tls', env)
    await expectRun(`${init} ${tls}`, 10, /zk1.example.com.*set its name: +--tls-server-name/s, env)
    await expectRun(`${init} ${named}`, 10, /SASL.*add: +--sasl-user USER/s, env)
    await expectRun(`init --connect ${servers[0]} ${named}`, 10, 'secureClientPort', env)
    await expectRun(`${init} ${named} --sasl-user kafka --sasl-password-file password`, 0, '', env)
    await expectRun('check', 0, 'under the lock in ZooKeeper', env)
    await expectRun('backup', 0, '', env)
    await expectRun('restore latest --only path:/ --confirm secured', 0, '', env)
    await expectRun('restore latest --only zookeeper --confirm secured', 10, 'holds no znode of an application', env)
  })

  test('a server that is down is named, and the others are backed up', async () => {
    const modes = await Promise.all(ensemble.members.map(ensemble.mode))
    await app.close()
    const follower = ensemble.members[modes.indexOf('follower')]
    await follower?.kill()
    await expectRun('check', 3, new RegExp(`${follower?.port} is not in the quorum.*start it if it has stopped`))
    await expectRun('backup', 0)
  })

  test('after the loss of all data, a new host restores everything, with the chroot and the counters', async () => {
    for (const member of ensemble.members) await member.kill()
    await expectRun('status', 0, 'down')
    for (const member of ensemble.members) {
      rmSync(join(member.dataDir, 'version-2'), { recursive: true })
      member.start()
    }
    await ensemble.serving()
    await expectRun('check', 3, /\/apps\/solr does not exist.*restore latest --only zookeeper/)
    await expectRun('backup', 10, 'does not exist')

    await expectRun(`init --connect ${servers}/elsewhere --from backups --config moved.yaml`, 0)
    await expectRun('restore latest --only zookeeper --plan --config moved.yaml', 10, 'holds what was below /apps/solr')
    await expectRun('init --from backups --config new.yaml', 0)
    await expectRun(
      'restore latest --only zookeeper --plan --config new.yaml',
      0,
      '/apps/solr does not exist, and is created',
    )
    app = await connectAsApplication(ensemble.members)
    await expect(app.get('/apps')).rejects.toThrow()
    await expectRun('restore latest --only zookeeper --confirm solr --config new.yaml', 0)

    expect(await app.get('/apps/solr/books')).toBe('first')
    expect(await app.create('/apps/solr/queue/item-', '', 'sequential')).toBe('/apps/solr/queue/item-0000000003')
    await expect(app.get('/other')).rejects.toThrow()
    await expectRun('check --config new.yaml', 0)

    await expectRun(
      `restore latest --only path:/ --config moved.yaml --confirm solr@127.0.0.1-${ensemble.members[0]?.port}`,
      0,
    )
    expect(await app.get('/elsewhere')).toBe('root')
  })
})
