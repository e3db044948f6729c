// Locks where ZooKeeper refuses its own. Real servers, and the real scripts for the disks.
// @module-tag heavy
import { spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { planBackupByMethod } from '../../../../src/backup/create/backup-method.ts'
import { takeBackupHandler } from '../../../../src/backup/create/take-backup.ts'
import { formatBackupDetails } from '../../../../src/backup/read/report.ts'
import { OperationError } from '../../../../src/base/errors.ts'
import { withVariables } from '../../../../src/base/shell/script.ts'
import { PortClosedError } from '../../../../src/clients/ssh/errors.ts'
import type { Host } from '../../../../src/clients/ssh/host.ts'
import { opCodes, writeAcl } from '../../../../src/clients/zookeeper/batch/protocol.ts'
import { toZookeeperError, ZookeeperTlsError } from '../../../../src/clients/zookeeper/session/errors.ts'
import { ZookeeperSession } from '../../../../src/clients/zookeeper/session/session.ts'
import { listKnownSecrets } from '../../../../src/cluster/config/known-secrets.ts'
import { ensembleFileSchema } from '../../../../src/cluster/config/schema.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { getBackupCatalog } from '../../../../src/cluster/discovery/store/newest-backup.ts'
import { withBatchClient } from '../../../../src/cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { zookeeperAtRestCheck } from '../../../../src/cluster/gates/zookeeper/zookeeper-quorum.ts'
import { lockForChanges, lockForReading, takeReadLockOnMasterDisks } from '../../../../src/cluster/lock/acquire.ts'
import { hasRunReleasedDiskLock } from '../../../../src/cluster/lock/release.ts'
import {
  openLockSession,
  refuseWhileRunIsActive,
  refuseWhileRunIsActiveOrPaused,
} from '../../../../src/cluster/lock/session.ts'
import { makeLockVisibleOnDisks } from '../../../../src/cluster/lock/visible-on-disks.ts'
import { ClusterBusyError, ClusterLockedError } from '../../../../src/cluster/lock/zookeeper/errors.ts'
import { lockZookeeperAndDisks, relockZookeeperAndDisks } from '../../../../src/cluster/lock/zookeeper-and-disks.ts'
import { runHealthChecks, selectHealthChecks } from '../../../../src/health/checklist/select-checks.ts'
import { applicationsStoppedCheck } from '../../../../src/operations/restore/applications/applications-stopped-gate.ts'
import { restoredDataServesCheck } from '../../../../src/operations/restore/swap/restored-data-serves-gate.ts'
import { type DcosPlan, parsePlan } from '../../../../src/plan/dcos-plan.ts'
import { planAndStartBackup } from '../../../../src/runs/backup-command/back-up.ts'
import { startRun } from '../../../../src/runs/start.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { unless } from '../../../utils/needs.ts'
import { extendedUnless } from '../../../utils/sampling.ts'
import { scratch } from '../../../utils/scratch.ts'
import { dialLoopback } from '../../clients/zookeeper/ensemble.ts'
import { saslPasswords, securedUnavailable, startSecuredServer } from '../../clients/zookeeper/secured.ts'
import { contextOf } from '../../operations/restore/restore-backup.ts'
import { create, setQuota } from '../../operations/restore/subtree/real-tree.ts'
import { planFor } from '../../runs/killed/world.ts'
import { type MastersOnDisk, mastersOnDisk } from './disks/masters-on-disk.ts'

const [backupRun, restoreRun] = ['2026-11-20T020000Z-7f3a', '2026-11-20T030000Z-1111']
let disks: MastersOnDisk
beforeEach(() => {
  disks = mastersOnDisk(['zk1'])
  vi.stubEnv('XDG_STATE_HOME', scratch())
})
afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

/** Starts a server for the tests of a `describe`, and returns a function that opens it with these settings. */
function useServer(settings: readonly string[]) {
  let folder: string
  let server: Awaited<ReturnType<typeof startSecuredServer>>
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-test-'))
    server = await startSecuredServer(folder, settings)
  })
  afterAll(async () => {
    await server?.ensemble.stop()
    rmSync(folder, { recursive: true })
  })
  return (as: { password?: string; sudo?: false; tls?: true } = {}): ClusterContext => {
    const { ctx } = fakeContext({ store: createDirectoryStore(scratch()) })
    const passwordFile = join(scratch(), 'password')
    writeFileSync(passwordFile, as.password ?? '')
    const file = ensembleFileSchema.parse({
      kind: 'zookeeper',
      cluster: ctx.file.cluster,
      members: [
        {
          ...{
            name: 'zk1',
            address: '127.0.0.1',
            knownAs: ['zk1.example.com'],
            runAs: 'zookeeper',
            config: '/zoo.cfg',
          },
          dataDir: server.ensemble.members[0]?.dataDir,
          clientPort: as.tls ? server.securePort : server.plainPort,
        },
      ],
      ssh: { sudo: as.sudo },
      zookeeper: {
        sasl: as.password === undefined ? undefined : { user: 'kafka', password: { file: passwordFile } },
        tls: as.tls && { ca: server.ca.cert },
      },
    })
    const host = async (name: string): Promise<Host> => ({
      ...(await disks.ctx.hosts.host(name)),
      connect: port => dialLoopback(port, 5000),
      stream: async (script, { args = [], variables }) =>
        spawn('sh', ['-c', withVariables(script, variables), 'sh', ...args]).stdout,
    })
    return { ...ctx, file, hosts: { ...ctx.hosts, host } }
  }
}

const asKafka = { password: saslPasswords.kafka }
const planBackup = async (ctx: ClusterContext, way?: string) =>
  parsePlan(await planBackupByMethod(ctx, { store: (await ctx.store()).where, encryption: 'none' }, { way }, 'me'))
const check = async (ctx: ClusterContext) =>
  (await runHealthChecks(ctx, selectHealthChecks('backup-possible', false, false, 'zookeeper')))[0]
const restorePlan = (ctx: ClusterContext, lock: DcosPlan['lock']): DcosPlan => ({
  ...planFor(ctx, { lock, onFailure: 'pause' }),
  runbook: 'restore',
})

async function lockForPathRestore(ctx: ClusterContext) {
  const session = await openLockSession(ctx, undefined)
  onTestFinished(() => session.close())
  return lockForChanges(ctx, session, restorePlan(ctx, 'changing'), restoreRun)
}

/** Takes the planned backup, without the files of the host. */
async function takeBackup(ctx: ClusterContext, plan: DcosPlan) {
  const [action] = plan.stages.flatMap(({ parts }) =>
    parts.flatMap(part => (part.kind === 'step' && part.action.type === 'take-backup' ? part.action : [])),
  )
  if (!action) throw new Error('the plan takes no backup')
  const objects = action.objects.filter(({ what }) => what.startsWith('zookeeper') || what === 'cluster-file')
  await takeBackupHandler.perform({ ...action, objects }, ctx, { ...contextOf(), run: backupRun })
  for await (const entry of (await getBackupCatalog(ctx)).newestFirst()) if (entry.kind === 'whole') return entry
  throw new Error('there is no backup')
}

describe('while a standalone server is down', unless(securedUnavailable), () => {
  const open = useServer([])

  const runbooks = ['restart-members', 'upgrade-ensemble', 'roll-back-ensemble'] as const

  test.each(runbooks)(
    '%s ends and the next run begins without it, and that one removes the lock that was left',
    async runbook => {
      const up = open()
      const connect = () => Promise.reject(new PortClosedError('zk1', { what: 'nothing listens' }))
      const down = {
        ...up,
        hosts: { ...up.hosts, host: async (name: string) => ({ ...(await up.hosts.host(name)), connect }) },
      }
      const plan = { ...restorePlan(up, 'changing-without-zookeeper'), runbook }
      const [first, second] = [scratch(), scratch()]
      const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
      const paused = await lockZookeeperAndDisks(up, plan, backupRun, first)
      await paused.lock.release('waits')
      await paused.session?.close()

      await (await relockZookeeperAndDisks(down, first, backupRun, 'resume', false, plan)).lock.release('ended')
      await (await lockZookeeperAndDisks(down, plan, restoreRun, second)).lock.release('waits')
      expect(warn).toHaveBeenCalledWith(
        expect.stringContaining('may still hold its lock in ZooKeeper: it does not run'),
      )
      await (await relockZookeeperAndDisks(up, second, restoreRun, 'resume', false, plan)).lock.release('ended')

      await expect(refuseWhileRunIsActiveOrPaused(up)).resolves.toBeUndefined()
    },
  )
})

describe('where only a SASL user may write below /', unless(securedUnavailable), () => {
  const open = useServer([])
  const restrict = (path: string) =>
    withBatchClient(open(asKafka), client =>
      client.call(opCodes.setAcl, 'setACL', to =>
        writeAcl(to.string(path), [
          { perms: 31, scheme: 'sasl', id: 'kafka' },
          { perms: 1, scheme: 'world', id: 'anyone' },
        ]).int(-1),
      ),
    )
  const statOfRoot = () =>
    withBatchClient(open(), async client => {
      const { bytes } = await client.call(opCodes.exists, 'exists', to => to.string('/').boolean(false))
      return bytes
    })
  beforeEach(() => restrict('/'))

  test('check and the plan find out which lock is allowed, and change nothing', async () => {
    const before = await statOfRoot()

    expect(await check(open(asKafka))).toMatchObject({ healthy: true, observed: 'under the lock in ZooKeeper' })
    expect(await check(open())).toMatchObject({
      healthy: true,
      observed: expect.stringMatching(/on the disks.*NoAuth/),
    })
    expect(await planBackup(open(asKafka))).toMatchObject({ lock: 'reading' })
    for (const way of ['files', 'api'])
      expect(await planBackup(open(), way)).toMatchObject({ lock: 'reading-without-zookeeper' })

    expect(await statOfRoot()).toEqual(before)
    expect(disks.claimOn('zk1')).toBeUndefined()
  })

  test('a backup without sudo has no lock, and says so', async () => {
    const ctx = open({ sudo: false })
    const plan = await planBackup(ctx)

    const backup = await takeBackup(ctx, plan)

    expect(plan).toMatchObject({
      lock: 'none',
      notes: expect.arrayContaining([expect.objectContaining({ text: expect.stringMatching(/^No lock/) })]),
    })
    expect(backup.manifest.objects[0]?.content).toMatchObject({ withoutLock: expect.stringMatching(/NoAuth.*sudo/) })
    expect(formatBackupDetails(backup)).toContain('Taken without a lock')
    expect(await check(ctx)).toMatchObject({ healthy: false, severity: 'note' })
  })

  test('a run that changes the cluster never goes without a lock', async () => {
    const ctx = open({ sudo: false })
    disks.before = () => {
      throw new Error('this needs sudo')
    }

    await expect(startRun(ctx, restorePlan(ctx, 'changing'), {})).rejects.toThrow('NoAuth')
    await expect(startRun(ctx, restorePlan(ctx, 'changing-without-zookeeper'), {})).rejects.toThrow('this needs sudo')
  })

  test('a backup is refused if the disks are there but do not answer', async () => {
    disks.before = () => {
      throw new Error('no answer')
    }

    await expect(planBackup(open())).rejects.toThrow('too few for the lock on their disks')
    expect(await check(open())).toMatchObject({
      healthy: false,
      severity: 'error',
      observed: expect.stringMatching(/^no: /),
    })
  })

  test('a backup on the disks keeps out both kinds of restore', async () => {
    const [reader, writer] = [open(), open(asKafka)]
    const backup = await takeReadLockOnMasterDisks(reader, await planBackup(reader), backupRun)

    await expect(lockForPathRestore(writer)).rejects.toThrow(ClusterLockedError)
    for (const ctx of [reader, writer])
      await expect(startRun(ctx, restorePlan(ctx, 'changing-without-zookeeper'), {})).rejects.toThrow(
        ClusterLockedError,
      )

    await backup.release('ended')
  })

  test('a backup that locks in ZooKeeper keeps out a whole restore that can not', async () => {
    const [reader, writer] = [open(), open(asKafka)]
    const session = await openLockSession(writer, undefined)
    onTestFinished(() => session.close())
    await lockForReading(writer, session, await planBackup(writer), backupRun)
    await restrict('/dcosctl')

    await expect(startRun(reader, restorePlan(reader, 'changing-without-zookeeper'), {})).rejects.toThrow('a read lock')

    expect(disks.claimOn('zk1')).toBeUndefined()
  })

  test('a lock that is only in ZooKeeper keeps out those who can only read it', async () => {
    const restore = await lockForPathRestore(open(asKafka))
    await restrict('/dcosctl')
    await restrict('/dcosctl/reading')
    const ctx = open()

    await expect(takeReadLockOnMasterDisks(ctx, await planBackup(ctx), backupRun)).rejects.toThrow(ClusterBusyError)
    await restore.release('waits')
    await expect(startRun(ctx, restorePlan(ctx, 'changing-without-zookeeper'), {})).rejects.toThrow(ClusterLockedError)

    expect(disks.claimOn('zk1')).toBeUndefined()
  })
})

describe('whatever a server answers to a write', unless(securedUnavailable), () => {
  const open = useServer([])
  /** `KeeperException.Code` of 3.9.5 and one from the future, without those that end a session or say that the lock exists. */
  const codes = [
    -1, -2, -3, -5, -6, -7, -8, -12, -13, -14, -100, -101, -102, -103, -108, -111, -113, -114, -115, -118, -119, -120,
    -121, -122, -123, -124, -125, -127, -199,
  ]
  const codesInCi = [-1, -6, -102, -115, -119, -124, -125, -127, -199]
  function refuse(code: number, ...requests: readonly ('create' | 'multi' | 'sync' | 'get')[]): void {
    for (const request of requests)
      vi.spyOn(ZookeeperSession.prototype, request).mockRejectedValue(toZookeeperError(code, request, ''))
  }
  /** Returns the lock that a backup has got. */
  const lockBackup = (ctx: ClusterContext) =>
    planAndStartBackup(ctx, {}, vi.fn(), (_, plan) => startRun(ctx, { ...plan, stages: [] }, { quiet: true })).then(
      ({ state }) => state.plan.lock,
    )

  for (const code of codes)
    test(
      `${code}: a backup locks the disks, whether or not the rehearsal has shown it`,
      extendedUnless(codesInCi.includes(code)),
      async () => {
        refuse(code, 'create')
        expect(await lockBackup(open())).toBe('reading-without-zookeeper')

        refuse(code, 'multi', 'sync')
        expect(await lockBackup(open())).toBe('reading-without-zookeeper')
      },
    )

  test('a backup still sees a restore that holds the lock in ZooKeeper', async () => {
    const restore = await lockForPathRestore(open())
    refuse(-127, 'create', 'multi', 'sync')

    await expect(lockBackup(open())).rejects.toThrow(ClusterBusyError)

    vi.restoreAllMocks()
    await restore.release('ended')
  })

  test('a backup ends if an overloaded server does not tell who holds the lock', async () => {
    refuse(-127, 'create', 'multi', 'sync', 'get')

    await expect(lockBackup(open())).rejects.toThrow('overloaded')
    expect(disks.claimOn('zk1')).toBeUndefined()
  })
})

describe('under a hard quota on /dcosctl', unless(securedUnavailable), () => {
  const open = useServer(['enforceQuota=true'])

  test('which the rehearsal passes, a backup locks the disks', async () => {
    const ctx = open()
    await withBatchClient(ctx, async client => {
      await create(client, '/dcosctl')
      await setQuota(client, '/dcosctl', 'count=-1,bytes=-1=;byteHardLimit=20')
    })
    const locks: string[] = []

    await planAndStartBackup(ctx, {}, vi.fn(), (_, plan) => {
      locks.push(plan.lock)
      return startRun(ctx, { ...plan, stages: [] }, { quiet: true })
    })

    expect(locks).toEqual(['reading', 'reading-without-zookeeper'])
  })
})

describe('where SASL is required', unless(securedUnavailable), () => {
  const open = useServer(['sessionRequireClientSASLAuth=true'])

  test('the files are backed up without a login, and the API is refused at once', async () => {
    const ctx = open()
    await refuseWhileRunIsActive(ctx)
    const plan = await planBackup(ctx)

    const backup = await takeBackup(ctx, plan)

    expect(plan.lock).toBe('reading-without-zookeeper')
    expect(backup.manifest.objects.at(-1)?.content).toMatchObject({ kind: 'zookeeper-files', committed: 'yes' })
    expect(formatBackupDetails(backup)).not.toContain('without a lock')
    await expect(planBackup(ctx, 'api')).rejects.toThrow('requires a login')
  })

  test('check warns of a wrong password, and fails for one that can not be read', async () => {
    const wrong = open({ password: 'not-the-password' })

    expect(await check(wrong)).toMatchObject({
      healthy: false,
      severity: 'warning',
      next: [expect.stringContaining('JAAS')],
    })
    expect(await check(open({ password: '' }))).toMatchObject({
      severity: 'error',
      observed: expect.stringContaining('is empty'),
    })
    expect(JSON.stringify(await planBackup(wrong))).not.toContain('not-the-password')
    expect(await listKnownSecrets(wrong.file, {})).toContain('not-the-password')
  })

  test.each([{}, { password: 'not-the-password' }])(
    'a whole restore locks the disks, pauses and ends: %o',
    async as => {
      const [ctx, folder, warn] = [open(as), scratch(), vi.spyOn(process, 'emitWarning')]
      await refuseWhileRunIsActiveOrPaused(ctx)

      const first = await lockZookeeperAndDisks(ctx, restorePlan(ctx, 'changing-without-zookeeper'), restoreRun, folder)
      await first.lock.release('waits')
      expect(disks.claimOn('zk1')).toContain('"paused"')
      await (await relockZookeeperAndDisks(ctx, folder, restoreRun, 'resume', false)).lock.release('ended')

      expect(disks.claimOn('zk1')).toBeUndefined()
      expect(warn).not.toHaveBeenCalled()
    },
  )

  test('the last gate of a whole restore goes by the epoch if it may not compare znodes', async () => {
    const folder = join(disks.folder('zk1'), restoreRun, 'restore-zookeeper')
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, 'mark'), '')
    const sample = [{ path: '/gone', czxid: '0x5' }]
    const ask = (ctx: ClusterContext, epoch: number) => {
      writeFileSync(join(folder, 'laid'), `image=a epoch=${epoch}\n`)
      const gate = { type: 'restored-data-serves', what: 'zookeeper', masters: ['zk1'], image: 'a', sample } as const
      return restoredDataServesCheck(gate, ctx, gateContextOf({ signal: contextOf().signal }))
    }

    expect(await ask(open(), 0)).toMatchObject({
      passed: true,
      observed: expect.stringContaining('no znode was compared'),
    })
    expect(await ask(open(), 1)).toMatchObject({ passed: false, observed: 'zk1 serves older data' })
    expect(await ask(open(asKafka), 0)).toMatchObject({
      passed: false,
      observed: expect.stringContaining('1 deleted since'),
    })
  })

  test('without a login and without the files, nobody takes Kafka for stopped', async () => {
    const applications = [{ id: 'kafka', name: 'Kafka', roots: ['/'], startCounters: [], mayBeUnreadable: true }]
    const ask = (ctx: ClusterContext) =>
      applicationsStoppedCheck(
        { type: 'applications-stopped', applications },
        ctx,
        gateContextOf({ signal: contextOf().signal }),
      )

    const blind = open()
    const stream = () => Promise.reject(new OperationError('the files are unreadable'))
    const host = async (name: string) => ({ ...(await blind.hosts.host(name)), stream })

    expect(await ask({ ...blind, hosts: { ...blind.hosts, host } })).toMatchObject({
      passed: false,
      suggestion: expect.stringContaining('then ZooKeeper'),
    })
    expect(await ask(open())).toMatchObject({ passed: true })
    expect(await ask(open(asKafka))).toMatchObject({ passed: true })
  })

  test('a restore of a path shows itself on the disks to those who can not log in', async () => {
    const [blind, writer] = [open(), open(asKafka)]
    const [plan, backup] = [restorePlan(writer, 'changing'), await planBackup(blind)]
    const written: string[] = []
    disks.after = () => void written.push(disks.claimOn('zk1') ?? '')
    await startRun(writer, plan, { quiet: true })
    expect(written).toContainEqual(expect.stringContaining('"running"'))
    const lock = await makeLockVisibleOnDisks(writer, await lockForPathRestore(writer), {
      plan,
      run: restoreRun,
      undo: 'ended',
    })

    await expect(refuseWhileRunIsActive(blind)).rejects.toThrow(ClusterBusyError)
    await expect(takeReadLockOnMasterDisks(blind, backup, backupRun)).rejects.toThrow(ClusterLockedError)
    await lock.release('waits')

    await (await takeReadLockOnMasterDisks(blind, backup, backupRun)).release('ended')
    // Otherwise the next run would remove the paused run's lock in ZooKeeper.
    expect(await hasRunReleasedDiskLock(writer, restoreRun)).toBe(false)
  })

  test('without a client certificate the files are backed up, and a whole restore is refused', async () => {
    const ctx = open({ tls: true })
    const plan = await planBackup(ctx)

    const backup = await takeBackup(ctx, plan)

    expect(plan).toMatchObject({ lock: 'reading-without-zookeeper', title: expect.stringContaining("can't be asked") })
    expect(
      await zookeeperAtRestCheck(
        { type: 'zookeeper-at-rest', masters: ['zk1'] },
        ctx,
        gateContextOf({ signal: contextOf().signal }),
      ),
    ).toMatchObject({ passed: true })
    expect(backup.manifest.objects.at(-1)?.content).toMatchObject({
      tlsRefused: true,
      committed: expect.stringMatching(/^yes/),
    })
    await expect(startRun(ctx, restorePlan(ctx, 'changing-without-zookeeper'), {})).rejects.toThrow(ZookeeperTlsError)
  })
})
