// What commands say and advise when something is wrong with a connection string's data: whole commands, on one real server.
// @module-tag heavy

import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { hostname, tmpdir, userInfo } from 'node:os'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import type { BatchClient } from '../../../src/clients/zookeeper/batch/client.ts'
import { bootTimeClock } from '../../../src/clients/zookeeper/session/clock.ts'
import { openZookeeperSession } from '../../../src/clients/zookeeper/session/session.ts'
import { listConfigLocations, loadClusterFile } from '../../../src/cluster/config/load.ts'
import { buildLockOptions } from '../../../src/cluster/lock/session.ts'
import { acquireZookeeperLock } from '../../../src/cluster/lock/zookeeper/write-lock.ts'
import { installSchedule } from '../../../src/schedule/install.ts'
import * as installed from '../../../src/schedule/installed.ts'
import { buildSchedule } from '../../../src/schedule/make.ts'
import { runShellAsAccount } from '../../../src/schedule/rehearse.ts'
import * as systemd from '../../../src/schedule/systemctl.ts'
import { repository } from '../../lab/paths.ts'
import { freePort } from '../../utils/free-ports.ts'
import { hangLimitMs } from '../../utils/hang-limit.ts'
import { unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'
import { ensembleUnavailable } from '../clients/zookeeper/ensemble.ts'
import { toCreate, toDelete, toSet, toSetAcl, write } from '../clients/zookeeper/walk/write-load.ts'
import { digestOf, held, realServer, setQuota, user } from '../operations/restore/subtree/real-tree.ts'
import { commandsIn } from './commands-in-folder.ts'

const hidden = [{ perms: 31, scheme: 'digest', id: digestOf('operator:secret') }]
const withoutAdmin = [{ perms: 15, scheme: 'world', id: 'anyone' }]

describe('one server without SSH', { ...unless(ensembleUnavailable), timeout: 4 * hangLimitMs }, () => {
  const server = realServer()
  let folder: string
  let app: BatchClient
  const { dcosctl, expectRun } = commandsIn(() => folder)

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-connect-'))
    app = await server.pipe(user)
  })
  afterAll(() => rmSync(folder, { recursive: true, force: true }))

  const clusterId = '5d0c4a52-6f0e-4a59-9b7e-2f1f6f3c8a11'

  /** Creates the znodes and the cluster file NAME.yaml, and returns the environment that names it. */
  async function setUp(name: string, paths: readonly string[], connect = `127.0.0.1:${server.member.port}/${name}`) {
    await write(app, ...paths.map(path => toCreate(path, 'first')))
    const store = `store: { directory: ${folder} }\nencryption: none`
    const text = `kind: zookeeper\ncluster: { name: ${name}, id: ${clusterId} }\nconnect: ${connect}\n${store}\n`
    writeFileSync(join(folder, `${name}.yaml`), text, { mode: 0o600 })
    return { DCOSCTL_CONFIG: `${name}.yaml` }
  }

  const backUp = async (env: object): Promise<string> => JSON.parse(await expectRun('backup --json', 0, '', env)).run

  test('a backup after the loss restores nothing, and a restore passes over it', async () => {
    const env = await setUp('lost', ['/lost', '/lost/a'])
    const good = await backUp(env)
    await write(app, toDelete('/lost/a'))
    const empty = JSON.parse(await expectRun('backup --json', 3, 'is suspect', env)).run

    const list = await expectRun('backup list', 0, 'holds no znode of an application', env)
    expect(list).toMatch(new RegExp(`${empty}.* nothing`))
    expect(list).toMatch(new RegExp(`${good}.* all`))
    await expectRun(`restore ${empty} --only zookeeper --plan`, 10, `dcosctl restore ${good} --only zookeeper`, env)
    await expectRun('backup diff latest --exit-code', 3, '- /a', env)
    await expectRun('restore latest --only zookeeper --confirm lost', 0, `Using ${good}`, env)
    expect((await held(app, '/lost/a')).size).toBe(1)
  })

  test("below a chroot, an application's /zookeeper is compared, and a path that repeats the chroot is explained", async () => {
    const env = await setUp('solr', ['/solr', '/solr/zookeeper', '/solr/books'])
    await backUp(env)
    await write(app, toSet('/solr/zookeeper', 'second'))

    const diff = await expectRun('backup diff latest --exit-code', 3, '~ /zookeeper', env)
    expect(diff.split('\n').filter(line => line.length > 80)).toEqual([])
    await expectRun('restore latest --only path:/solr/books --plan', 10, 'leave out /solr: --only path:/books', env)
    await expectRun('restore latest --only path:/books --into /solr/copy --plan', 0, '/solr/solr/copy', env)
    await expectRun('backup diff latest --path /solr/zookeeper', 0, 'leave out /solr: --path /zookeeper', env)
  })

  test('check fails while a restore is half done, whose pause names the right that is missing', async () => {
    const env = await setUp('half', ['/half', '/half/a'])
    await backUp(env)
    await write(app, toSetAcl('/half/a', withoutAdmin))

    await expectRun('restore latest --only path:/ --how overwrite --confirm half', 21, 'the admin right', env)
    await expectRun('check --config half.yaml', 3, /restore-finished.*dcosctl run resume \S+ --config half\.yaml/)
    await expectRun('run abandon --reason test', 0, '', env)
    await expectRun('check', 0, '', env)
  })

  test('the lock of a killed run fails backup-possible, and abandon --lost waits until its session has ended', async () => {
    const env = await setUp('killed', ['/killed', '/killed/a'])
    const options = { endpoints: [server.member], timeoutMs: 6000, chroot: '/killed', clock: bootTimeClock }
    const session = await openZookeeperSession(options)
    const run = '2026-11-20T020000Z-7f3a'
    const noProcess = { user: userInfo().username, host: hostname(), pid: 2 ** 22 + 1 }
    await acquireZookeeperLock({
      ...buildLockOptions(session, run),
      who: noProcess,
      runbook: 'restore',
      cluster: clusterId,
    })

    await expectRun('check backup-possible', 3, `${run} holds the lock`, env)
    session.detach()
    await expectRun(`run abandon ${run} --lost --reason test`, 0, '', env)
    await expectRun('check backup-possible', 0, '', env)
  })

  test('init names its flags if the ACL refuses it, and a backup names the right that shows a digest', async () => {
    await write(app, toCreate('/private', '', 0, hidden))
    const init = await dcosctl(`init --connect 127.0.0.1:${server.member.port}/private --config new.yaml`)
    expect(init.said).toMatch(/NoAuth.*--digest-file/)
    expect(init.said).not.toContain('cluster file')

    const env = await setUp('masked', ['/masked'])
    await write(app, toCreate('/masked/a', '', 0, [...hidden, ...withoutAdmin]))
    await expectRun('backup', 4, /ACL of \/a .*Try this: . log in as a user who has the admin right/, env)
    await write(app, toDelete('/masked/a'), toDelete('/private'))
  })

  test('a backup of everything can be restored below a chroot, as the refusal advises', async () => {
    const quota = '/zookeeper/quota/app'
    const env = await setUp('whole', ['/app', quota], `127.0.0.1:${server.member.port}`)
    const backup = await backUp(env)
    await setUp('whole', [], `127.0.0.1:${server.member.port}/r`)

    const { said } = await dcosctl('restore latest --only zookeeper', env)

    expect(said).toContain(`put all of it below /r: dcosctl restore ${backup} --only path:/ --plan`)
    await expectRun('restore latest --only path:/ --confirm whole@127.0.0.1', 0, '', env)
    expect((await held(app, '/r/app')).size).toBe(1)
  })

  test('the plan of a restore names the hard quotas that it would exceed', async () => {
    const children = (name: string) => [1, 2, 3].map(n => `/tight/app/${name}${n}`)
    const env = await setUp('tight', ['/tight', '/tight/app', ...children('old')])
    await backUp(env)
    await write(app, ...children('old').map(path => toDelete(path)), toSet('/tight/app', 'x'))
    await write(app, ...children('new').map(path => toCreate(path, 'first')))
    await write(app, toCreate('/zookeeper/quota/tight'))
    await setQuota(app, '/tight/app', 'count=1,bytes=-1=;byteHardLimit=30;countHardLimit=4')
    const plan = async (how: string) => (await dcosctl(`restore latest --only path:/app --how ${how} --plan`, env)).said

    const overwrite = await plan('overwrite')

    expect(overwrite).toMatch(/\/tight\/app will have 7 znodes, and its hard quota allows 4\..* -N LIMIT \/tight\/app/)
    expect(overwrite).toContain('will have 35 bytes, and its hard quota allows 30.')
    expect(await plan('merge')).toContain('will have 31 bytes')
    const mirror = await plan('mirror')
    expect(mirror).toContain('Will DELETE 3 znodes')
    expect(mirror).not.toContain('quota')
  })

  test('a mirror that is held to a plan may delete fewer znodes, but neither more nor others', async () => {
    const env = await setUp('held', ['/held', '/held/app'])
    await backUp(env)
    await write(app, toCreate('/held/app/a'), toCreate('/held/app/b'))
    const mirror = 'restore latest --only path:/app --how mirror'
    const saved = join(scratch(), 'plan.json')
    const run = `${mirror} --expect-plan ${saved} --confirm held`
    await expectRun(`${mirror} --out ${saved}`, 2, '--out saves a plan, so it needs --plan.', env)
    const ticket = await expectRun(`${mirror} --plan --out ${saved}`, 0, 'Will DELETE 2', env)
    expect(ticket).toMatch(/Made by .*SHA-256.*dcosctl restore RUN-before --only path:\/app --how overwrite/s)
    await expectRun(`${mirror} --plan --expect-plan ${saved}`, 0, 'still holds', env)

    await write(app, toCreate('/held/app/later'))
    await expectRun(run, 10, 'the deletion of znodes: 2 in the plan, and 3 now', env)
    await expectRun(`${mirror} --plan --out ${saved}`, 2, 'give --out another name', env)

    await write(app, toDelete('/held/app/b'))
    await expectRun(`${mirror} --plan --expect-plan ${saved}`, 10, 'some are newer than those in the plan', env)

    await write(app, toDelete('/held/app/later'))
    await expectRun(run, 0, 'Will DELETE 1 znode', env)
    expect((await held(app, '/held/app')).size).toBe(1)
  })

  test('nobody is advised to empty the only server, and node list is for DC/OS', async () => {
    const env = await setUp('single', [])

    const { exit, said } = await dcosctl('restore --only zookeeper --node 127.0.0.1', env)

    expect([exit, said]).toEqual([2, expect.stringContaining('needs a shell')])
    expect(said).not.toContain('version-2')
    await expectRun('node list', 2, 'is for DC/OS clusters', env)
  })

  test('a backup waits for a server that is down only once, and says so with --progress plain', async () => {
    const env = await setUp('down', [], `127.0.0.1:${await freePort()}`)
    appendFileSync(
      join(folder, 'down.yaml'),
      'zookeeper: { sessionTimeout: 10m }\npatience: { cluster: { within: 1s } }\n',
    )

    await expectRun('backup --progress plain', 10, /Waiting for a ZooKeeper quorum.*No server of ZooKeeper/, env)
  })

  test('backup schedule rehearses and installs, and the line that it has for cron takes a backup', async () => {
    const env = await setUp('nightly', ['/nightly', '/nightly/a'])
    appendFileSync(join(folder, 'nightly.yaml'), "schedule: { cron: '0 4 * * *', jitter: 0s }\n")
    const { file, path: configPath } = await loadClusterFile(listConfigLocations('nightly.yaml', {}, folder))
    const { username: name, uid, gid } = userInfo()
    const account = { name, uid, gid, homeDir: folder }
    const made = buildSchedule({ system: 'systemd' }, account, {
      clusterFile: file,
      configPath,
      root: repository,
      environment: {},
    })
    const files = made.files.map(({ path, text }) => ({ path: join(folder, basename(path)), text }))
    // Nothing here may reach this machine's own systemd or schedules.
    onTestFinished(() => void vi.restoreAllMocks())
    vi.spyOn(process as { getuid(): number }, 'getuid').mockReturnValue(0)
    vi.spyOn(systemd, 'isSystemdRunning').mockReturnValue(true)
    vi.spyOn(systemd, 'runSystemctl').mockResolvedValue()
    vi.spyOn(installed, 'findInstalledSchedules').mockResolvedValue([])

    const prompts = { confirm: 'nightly', show() {}, describeUpkeep: () => '', typedFlags: [] }
    expect(await installSchedule({ ...made, files }, account, prompts)).toMatchObject({ status: 'installed' })

    const crontab = await expectRun('backup schedule --system cron --plan', 0, '', env)
    const line = /^0 4 \* \* \* \S+ (.*)$/m.exec(crontab)?.[1] ?? 'false'
    const result = await runShellAsAccount(account, line, made.schedule.environment, hangLimitMs)
    expect(result).toMatchObject({ exit: 0, said: '' })
    expect(JSON.parse(await expectRun('backup list --json', 0, '', env)).whole).toHaveLength(1)
  })
})
