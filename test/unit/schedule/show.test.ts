// Whether a backup: what is scheduled, how the last one ended, and how old the newest good one is.

import { mkdirSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { clusterFileSchema } from '../../../src/cluster/config/schema.ts'
import { readProcessStart } from '../../../src/cluster/lock/process-alive.ts'
import { formatScheduleStatus, getLocalScheduleStatus } from '../../../src/health/status/backup-status.ts'
import {
  getLastBackupRecordPath,
  type LastBackupRecord,
  writeLastBackupRecord,
} from '../../../src/runs/backup-command/record.ts'
import { type UpkeepRecord, writeUpkeepRecord } from '../../../src/runs/backup-command/upkeep-record.ts'
import * as cronDaemon from '../../../src/schedule/cron-daemon.ts'
import * as installedSchedules from '../../../src/schedule/installed.ts'
import { addChecksumAndMetadataHeader, inspectManagedFile } from '../../../src/schedule/managed-file.ts'
import { findMissedScheduledBackup } from '../../../src/schedule/schedule-health.ts'
import { buildScheduleReport, formatScheduleReport, scheduleProblemsError } from '../../../src/schedule/show.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { scratch } from '../../utils/scratch.ts'
import { ownSigner } from '../../utils/signing.ts'
import { takeBackupAt } from '../store/history.ts'
import { circumstances } from '../store/sample-backup.ts'

// Neither this machine's cron daemon nor a TZ of whoever runs the tests may decide.
beforeEach(() => {
  vi.spyOn(cronDaemon, 'isCronDaemonRunning').mockResolvedValue(true)
  vi.stubEnv('TZ', undefined)
})
afterEach(() => void vi.restoreAllMocks().unstubAllEnvs())

const cluster = { name: 'lab', id: '0b767f2a-77c7-4076-9e05-c6ad8e28c8a0' }
/** As a clock on the wall of this host, for cron reckons by that. */
const at = (day: number, hour: number, minute = 0): Date => new Date(2026, 10, day, hour, minute)

/** A host with a schedule whose file was written on the 20th of November at noon. */
async function host({ cron = '0 2 * * *', jitter = 600, written = at(20, 12), flags = '--upkeep' } = {}) {
  const folder = scratch()
  const [path, config, directory] = ['dcosctl-lab', 'lab.yaml', 'backups'].map(name => join(folder, name))
  if (!path || !config || !directory) throw new Error('three names make three paths')
  mkdirSync(directory)
  writeFileSync(config, '')
  const facts = {
    cluster: cluster.name,
    id: cluster.id,
    system: 'cron' as const,
    cron,
    jitter,
    user: 'dcos',
    home: folder,
    launcher: process.execPath,
    config,
  }
  writeFileSync(path, addChecksumAndMetadataHeader(facts, `dcosctl backup ${flags}\n`))
  utimesSync(path, written, written)
  const file = clusterFileSchema.parse({
    cluster,
    masters: [{ name: 'm1', address: '192.0.2.1' }],
    ssh: {},
    store: { directory },
    encryption: 'none',
    signers: [ownSigner],
  })
  const state = { XDG_STATE_HOME: join(folder, '.local', 'state') }
  const listInstalled = async () => [
    { system: 'cron' as const, files: [{ path, seen: await inspectManagedFile(path) }] },
  ]
  const report = async (now: Date, store = directory) =>
    buildScheduleReport({ ...file, store: { directory: store } }, await listInstalled(), now)
  return {
    directory,
    report,
    /** The row of `dcosctl status`, which both kinds of cluster share. */
    async statusRow() {
      vi.spyOn(installedSchedules, 'findInstalledSchedules').mockImplementation(listInstalled)
      return formatScheduleStatus(await getLocalScheduleStatus(file))
    },
    problems: async (now: Date, store?: string) => (await report(now, store)).problems,
    good: (finished: Date) => takeBackupAt(createDirectoryStore(directory), cluster, '2026-11-20T02', { finished }),
    /** The schedule has started on that day, and was skipped. */
    skipped: (day: number) =>
      writeLastBackupRecord(getLastBackupRecordPath(state, cluster.name), {
        ...taken,
        ended: { at: at(day, 2, 9).toISOString(), exit: 5, code: 'SKIPPED', what: 'an upgrade runs' },
      }),
    upkeep: (attempts: UpkeepRecord['attempts']) =>
      writeUpkeepRecord(state, cluster.name, {
        format: 'dcosctl-last-upkeep',
        version: 1,
        clusterId: cluster.id,
        day: '2026-11-21',
        attempts,
        verified: {},
      }),
    recordOfEarlierRelease(record: LastBackupRecord) {
      const path = getLastBackupRecordPath(state, cluster.name)
      mkdirSync(dirname(path), { recursive: true })
      writeFileSync(path, JSON.stringify({ ...record, isScheduled: undefined }))
    },
    last: (of: Partial<LastBackupRecord>) =>
      writeLastBackupRecord(getLastBackupRecordPath(state, cluster.name), { ...taken, ...of }),
  }
}

const taken: LastBackupRecord = {
  format: 'dcosctl-last-backup',
  version: 1,
  clusterId: cluster.id,
  started: circumstances.started,
  process: null,
  isScheduled: true,
  lastSuccess: null,
  ended: { at: circumstances.finished, exit: 0, code: 'DONE', what: 'taken' },
}

/** This process, as that of a backup. */
function living() {
  const mark = readProcessStart(process.pid)
  if (mark === undefined) throw new Error('this host has no /proc')
  return { pid: process.pid, mark }
}

test('a schedule that is not due yet is well, with an empty store, and with old backups', async () => {
  const { problems, good } = await host()
  expect(await problems(at(21, 1, 59))).toEqual([])
  expect(await problems(at(21, 2, 14))).toEqual([]) // The jitter, and what cron needs.

  await good(at(2, 2))
  expect(await problems(at(21, 1, 59))).toEqual([])
})

test('a store without a good backup is not well once a night was due', async () => {
  const { problems, directory, skipped } = await host()
  await skipped(21)

  expect(await problems(at(21, 2, 16))).toEqual([
    `there is no good backup in ${directory}, and one was due ${at(21, 2).toISOString()}`,
  ])
})

test('the newest good one may miss a night, which may have been skipped, but not two', async () => {
  const { problems, good, skipped } = await host()
  const backup = await good(at(23, 2, 9))
  await skipped(25)

  expect(await problems(at(24, 12))).toEqual([])
  expect(await problems(at(25, 2, 14))).toEqual([])
  expect(await problems(at(25, 2, 16))).toEqual([
    `the newest good backup, ${backup}, is 2 d old, and two were due since`,
  ])
})

test('a schedule of weekdays may rest on Sunday', async () => {
  const { problems, good, skipped } = await host({ cron: '0 2 * * 1-5' })
  await skipped(30)
  await good(at(26, 2, 9)) // a Thursday

  expect(await problems(at(29, 12))).toEqual([]) // Friday's alone was missed
  expect(await problems(at(30, 12))).toEqual([expect.stringContaining('two were due since')])
})

test('the night that is under way is not held against it', async () => {
  const { problems, last } = await host()
  await last({ started: at(21, 2, 8).toISOString(), process: living(), ended: null })

  expect(await problems(at(21, 4))).toEqual([])
})

test('a store that can not be asked is not well', async () => {
  const { problems } = await host()

  expect(await problems(at(21, 1), '/nowhere/at/all')).toEqual([
    expect.stringMatching(/^the age of the newest good backup is unknown \(\/nowhere\/at\/all: /),
  ])
})

test('a last one that never ended and whose process is gone is not well', async () => {
  const { report, good, last } = await host()
  await good(at(23, 2, 9))
  const started = at(24, 2, 1)
  await last({ started: started.toISOString(), process: { pid: process.pid, mark: 'another boot 1' }, ended: null })

  const seen = await report(at(24, 12))

  expect(seen.problems).toEqual([
    `the last backup, started ${started.toISOString()}, was killed (process ${process.pid})`,
  ])
  expect(formatScheduleReport(seen, at(24, 12))).toContain('; killed\n')
  expect(scheduleProblemsError(seen)).toMatchObject({
    code: 'CHECK_FAILED',
    exitCode: 3,
    next: expect.arrayContaining(['take one, and see why it fails:  dcosctl backup']),
  })
})

test('a last one that has been under way for a day is not well', async () => {
  const { problems, good, last } = await host()
  await good(at(24, 1, 9))
  await last({ started: at(23, 12).toISOString(), process: living(), ended: null })

  expect(await problems(at(24, 11))).toEqual([])
  expect(await problems(at(24, 13))).toEqual([expect.stringContaining(`seems to hang (process ${process.pid})`)])
})

test('a last one that failed is not well, one that was skipped is', async () => {
  const { problems, good, last } = await host()
  await good(at(23, 2, 9))
  const ended = { at: at(24, 2, 9).toISOString(), what: 'it is at work' }

  await last({ ended: { ...ended, exit: 4, code: 'FAILED' } })
  expect(await problems(at(24, 12))).toEqual(['the last backup failed (FAILED, exit 4)'])
  await last({ ended: { ...ended, exit: 5, code: 'SKIPPED' } })
  expect(await problems(at(24, 12))).toEqual([])
})

test('a start that was due and left no record is a problem after one night', () => {
  const scheduled = { facts: { cron: '0 2 * * *', jitter: 600, system: 'cron' }, since: at(20, 12) } as const
  const last = { ...taken, ended: { at: at(23, 2, 9).toISOString(), exit: 0, code: 'DONE', what: 'taken' } }

  expect(findMissedScheduledBackup(last, scheduled, at(24, 2, 14))).toBeUndefined()
  expect(findMissedScheduledBackup({ ...last, ended: null }, scheduled, at(24, 2, 16))).toBeUndefined()
  expect(findMissedScheduledBackup(last, { ...scheduled, since: at(24, 2, 1) }, at(24, 12))).toBeUndefined()
  expect(findMissedScheduledBackup(last, scheduled, at(24, 2, 16))?.message).toBe(
    `the backup that was due ${at(24, 2).toISOString()} did not start`,
  )
})

const endedOn = (day: number, hour: number, exit = 0) => ({
  at: at(day, hour, 9).toISOString(),
  exit,
  code: exit === 0 ? 'DONE' : 'FAILED',
  what: exit === 0 ? 'succeeded' : 'The store is away.',
})

test('a backup by hand is no result of the schedule, and does not hide that it never began', async () => {
  const { report, problems, good, last } = await host()
  await good(at(21, 9))
  await last({ isScheduled: false, ended: endedOn(21, 9) })

  expect(formatScheduleReport(await report(at(21, 1)), at(21, 1))).toContain('Last      the schedule has not run yet')
  expect(await problems(at(21, 12))).toEqual([`the backup that was due ${at(21, 2).toISOString()} did not start`])
})

test.each([
  ['hides no failed night', 4, 0, ['the last backup failed (FAILED, exit 4)']],
  ['that fails is no failed night', 0, 4, []],
])('a backup by hand %s', async (_, nightExit, handExit, expected) => {
  const { problems, good, last } = await host()
  await good(at(21, 9))
  await last({ ended: endedOn(21, 2, nightExit) })
  await last({ isScheduled: false, ended: endedOn(21, 9, handExit) })

  expect(await problems(at(21, 12))).toEqual(expected)
})

test("the record of an earlier release counts as the schedule's, also after a backup by hand", async () => {
  const { problems, good, last, recordOfEarlierRelease } = await host()
  await good(at(21, 2, 9))
  recordOfEarlierRelease({ ...taken, ended: endedOn(21, 2) })
  expect(await problems(at(21, 8))).toEqual([])

  await last({ isScheduled: false, ended: endedOn(21, 9) })
  expect(await problems(at(21, 12))).toEqual([])
})

test('a failure stays when the schedule is changed', async () => {
  const { problems, last, upkeep } = await host({ written: at(21, 9) })
  await last({ ended: endedOn(21, 2, 4) })
  await upkeep({ prune: { started: at(21, 2).toISOString(), process: null, ended: endedOn(21, 2, 4) } })

  expect(await problems(at(21, 12))).toEqual([
    'the last prune failed: The store is away',
    'the last backup failed (FAILED, exit 4)',
  ])
})

test.each([
  ['--quiet', /^Upkeep +None\. To have it prune and verify, install/m, []],
  ['--upkeep --no-prune-in main', /^Upkeep +It never prunes the store/m, ['the last prune failed: The store is away']],
])('a schedule with %s says what it leaves out', async (flags, line, problems) => {
  const { report, upkeep } = await host({ flags })
  await upkeep({ prune: { started: at(20, 2).toISOString(), process: null, ended: endedOn(20, 2, 4) } })

  const seen = await report(at(20, 13))

  expect(formatScheduleReport(seen, at(20, 13))).toMatch(line)
  expect(seen.problems).toEqual(problems)
})

test('what an earlier release has ended before the schedule was installed is not its result', async () => {
  const { report, recordOfEarlierRelease } = await host()
  recordOfEarlierRelease({ ...taken, ended: endedOn(20, 9) })

  expect(await report(at(20, 13))).toMatchObject({ last: null, problems: [] })
})

test('a prune that has failed, and a verification that was killed, are problems of their own', async () => {
  const { report, good, last, upkeep } = await host()
  await good(at(21, 2, 9))
  await last({ ended: endedOn(21, 2) })
  const started = at(21, 2, 9).toISOString()
  await upkeep({
    prune: { started, process: null, ended: endedOn(21, 2, 4) },
    verify: { started, process: { pid: process.pid, mark: 'another boot 1' }, ended: null },
  })

  const seen = await report(at(21, 12))

  expect(seen.problems).toEqual([
    'the last prune failed: The store is away',
    `the last verification failed: Process ${process.pid} was killed`,
  ])
  expect(formatScheduleReport(seen, at(21, 12))).toMatch(/^Last .*: succeeded\nPrune .*: failed\nVerify /m)
})

test('status shows that the last scheduled backup has failed', async () => {
  const { last, statusRow } = await host({ written: new Date(Date.now() - 60_000) })
  const justNow = new Date().toISOString()

  await last({ ended: { at: justNow, exit: 0, code: 'DONE', what: 'taken' } })
  expect(await statusRow()).toEqual(['scheduled on this host: 0 2 * * *'])

  await last({ ended: { at: justNow, exit: 4, code: 'FAILED', what: 'the disk is full' } })
  expect(await statusRow()).toEqual(['scheduled on this host, but the last backup failed (FAILED, exit 4)'])
})
