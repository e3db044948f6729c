// Around a backup that does not come to its end: everybody is told, the record keeps the last good one, the ending says how old it is.
// @module-tag heavy

import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join, resolve } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { stringify } from 'yaml'
import { buildOnlineBackupPlan } from '../../../../runbooks/backup.ts'
import { DcosctlError } from '../../../../src/base/errors.ts'
import { parseClusterFile } from '../../../../src/cluster/config/load.ts'
import type { ClusterFile } from '../../../../src/cluster/config/schema.ts'
import { readProcessStart } from '../../../../src/cluster/lock/process-alive.ts'
import { createInitialRunState } from '../../../../src/engine/state.ts'
import { openBackupNotifier } from '../../../../src/runs/backup-command/notify-result.ts'
import {
  getLastBackupRecordPath,
  readLastBackupRecord,
  writeLastBackupRecord,
} from '../../../../src/runs/backup-command/record.ts'
import { createBackupWriter } from '../../../../src/store/backup-writer.ts'
import { bytesToStream as onceOnly } from '../../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../../src/store/directory.ts'
import { scratch } from '../../../utils/scratch.ts'
import { hasKeyAlready, ownKey } from '../../../utils/signing.ts'
import { createZombie } from '../../../utils/zombie.ts'
import { factsOf } from '../../runbooks/facts.ts'
import { contentOf } from '../../store/content-of.ts'
import { circumstances } from '../../store/sample-backup.ts'
import { withBackupNotifications } from './around-run.ts'

const cluster = { name: 'lab', id: '0b767f2a-77c7-4076-9e05-c6ad8e28c8a0' }
const stores = { used: 'main', failedStores: [], copyTargetStores: [] }
const good = {
  backup: '2026-11-26T020000Z-7f3a',
  started: '2026-11-26T02:00:01.000Z',
  finished: '2026-11-26T02:00:31.000Z',
  bytes: 11154,
  objects: 10,
  level: 'stored' as const,
}

async function night(notify: (url: string) => object = () => ({})) {
  const folder = scratch()
  const heard: string[] = []
  const server = createServer(async (request, response) => {
    heard.push(`${request.method} ${request.url} ${(await request.toArray()).join('')}`.trim())
    response.end()
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  const address = server.address()
  if (typeof address !== 'object' || !address) throw new Error('it does not listen')
  mkdirSync(join(folder, 'backups'))
  const text = stringify({
    cluster,
    masters: [{ name: 'm1', address: '192.0.2.1' }],
    ssh: {},
    store: { directory: join(folder, 'backups') },
    encryption: 'none',
    notify: { textfile: join(folder, 'lab.prom'), ...notify(`http://127.0.0.1:${address.port}`) },
  })
  const environment = { XDG_STATE_HOME: join(folder, 'state') }
  const complaints: string[] = []
  return {
    folder,
    text,
    environment,
    heard,
    complaints,
    record: getLastBackupRecordPath(environment, cluster.name),
    metrics: () => readFileSync(join(folder, 'lab.prom'), 'utf8'),
    watching: {
      file: fileOf(text),
      configPath: '/etc/dcosctl/lab.yaml',
      environment,
      isScheduled: false,
      warn: (line: string) => void complaints.push(line),
    },
  }
}

function fileOf(text: string): ClusterFile {
  const parsed = parseClusterFile(text)
  if ('findings' in parsed) throw new Error(JSON.stringify(parsed.findings))
  return parsed.file
}

const unreachable = () =>
  new DcosctlError('REFUSED', {
    what: 'm1 cannot be reached by SSH.',
    state: 'Nothing was run on it.',
    next: ['look'],
  })
const remembered = {
  process: null,
  ...({ format: 'dcosctl-last-backup', version: 1, clusterId: cluster.id, started: good.started } as const),
  ended: { at: good.finished, exit: 0, code: 'DONE', what: 'taken' },
  lastSuccess: good,
}

test('a cluster that can not be reached: told as a failure, although nothing began', async () => {
  const { watching, heard, metrics, record } = await night(url => ({
    ping: { url: `${url}/p/token` },
    webhook: { url: `${url}/hook` },
  }))
  await writeLastBackupRecord(record, remembered)

  const { error } = await withBackupNotifications(watching, () => Promise.reject(unreachable()))

  expect(heard.toSorted().map(line => line.slice(0, 60))).toEqual([
    'GET /p/token/fail',
    expect.stringMatching(/^POST \/hook \{"format":1,"event":"failure","text":"The backup/),
  ])
  expect(error).toMatchObject({ code: 'REFUSED', next: ['look'] })
  expect(metrics()).toMatch(/dcosctl_backup_last_exit_code\{.*\} 10\n/)
  expect(await readLastBackupRecord(record, cluster.id)).toMatchObject({
    ended: { exit: 10, code: 'REFUSED' },
    lastSuccess: good,
  })
})

test('a notification that could not be delivered counts as a warning in the metrics', async () => {
  const { watching, metrics, complaints } = await night(() => ({ webhook: { url: { file: '/nowhere/at/all' } } }))

  await withBackupNotifications(watching, () => Promise.reject(unreachable()))

  expect(complaints).toEqual([expect.stringContaining('the webhook could not be notified')])
  expect(metrics()).toMatch(/dcosctl_backup_last_warnings\{.*\} 1\n/)
})

test('the ending says that there is no good backup, on which host, and by which file', async () => {
  const { watching, folder } = await night()

  const { error } = await withBackupNotifications(watching, () => Promise.reject(unreachable()))

  expect(error).toMatchObject({ message: 'm1 cannot be reached by SSH.' })
  expect(error instanceof DcosctlError ? error.state : '').toMatch(
    new RegExp(
      `^Nothing was run on it.\nThere is no good backup in ${folder}/backups.\nHost: .*. Cluster: lab. Cluster file: /etc`,
    ),
  )
})

async function takenIn({ folder, environment }: Awaited<ReturnType<typeof night>>, absent = circumstances.absent) {
  hasKeyAlready(environment.XDG_STATE_HOME)
  const run = '2026-11-27T020000Z-0001'
  const store = createDirectoryStore(join(folder, 'backups'))
  const writer = createBackupWriter({
    store,
    cluster,
    backup: run,
    encryption: 'none',
    readBack: true,
    signedBy: ownKey,
  })
  await writer.object('mesos/registry.json', onceOnly(Buffer.from('{}')), () => contentOf('mesos-registry'))
  await writer.commit({ ...circumstances, absent })
  const facts = factsOf({ masters: 1, agents: 0 })
  const options = { store: store.where, encryption: 'none', method: 'files' } as const
  const plan = buildOnlineBackupPlan(facts, options, { within: 1, every: 1, steady: 0 })
  const state = createInitialRunState({
    event: 'run-started',
    run,
    plan,
    by: { user: 'ana', host: 'desk', pid: 1, token: 1 },
  })
  return { run, state }
}

test('a backup that lacks something is kept, and the webhook hears what it lacks', async () => {
  const tonight = await night(url => ({ webhook: { url } }))
  const { run, state } = await takenIn(tonight, [{ what: 'Metronome jobs', why: 'no Metronome leads' }])

  await withBackupNotifications(tonight.watching, async () => ({ run, outcome: { run: 'finished' }, state, stores }))

  expect(tonight.heard).toEqual([expect.stringMatching(/"failure".* needs attention on .* lacks Metronome jobs/)])
  expect(await readLastBackupRecord(tonight.record, cluster.id)).toMatchObject({
    ended: { exit: 3 },
    lastSuccess: { backup: run },
  })
})

test('a backup whose manifest was written before somebody left is told as there', async () => {
  const tonight = await night()
  const { watching, record } = tonight
  const { run, state } = await takenIn(tonight)
  const stop = { part: 'backup/take', why: 'interrupted', reason: 'you stopped it' } as const

  const { error } = await withBackupNotifications(watching, async () => ({
    run,
    outcome: { run: 'failed', stop },
    state,
    stores,
  }))

  expect(error?.message).toBe(`Backup ${run} is complete, although you stopped it.`)
  expect(await readLastBackupRecord(record, cluster.id)).toMatchObject({ lastSuccess: { backup: run } })
})

test('a store that can not be asked leaves what this host knows', async () => {
  const { watching, record } = await night()
  await writeLastBackupRecord(record, remembered)
  const file = { ...watching.file, store: { directory: '/nowhere/at/all' } }

  const { error } = await withBackupNotifications({ ...watching, file }, () => Promise.reject(unreachable()))

  const state = error instanceof DcosctlError ? error.state : ''
  expect(state).toContain("The age of the newest good backup is unknown (/nowhere/at/all: can't list")
  expect(state).toMatch(/the last backup from this host is 2026-11-26T020000Z-7f3a, .* old/)
})

test('a night that is skipped is told to nobody but the metrics, and its ending stays as it was', async () => {
  const { watching, heard, metrics } = await night(url => ({ ping: { url }, webhook: { url } }))
  const skipped = new DcosctlError('SKIPPED', { what: 'An upgrade is at work.', state: 'No backup was taken.' })

  const { error } = await withBackupNotifications(watching, () => Promise.reject(skipped))

  expect(error).toBe(skipped)
  expect(heard).toEqual([])
  expect(metrics()).toMatch(/dcosctl_backup_last_skipped\{.*\} 1\n/)
})

test('who can not be told is named on stderr without the address, and the ending stays the same', async () => {
  const { watching, complaints } = await night(() => ({
    ping: { url: 'http://127.0.0.1:1/t0ken' },
    webhook: { url: { env: 'NOT_THERE' } },
    textfile: '/nowhere/at/all/lab.prom',
  }))

  const { error } = await withBackupNotifications(watching, () => Promise.reject(unreachable()))

  expect(error).toMatchObject({ code: 'REFUSED', exitCode: 10 })
  expect(complaints.toSorted()).toEqual([
    expect.stringMatching(/^the ping \(failure\) could not be notified: it could not be reached \(\w+\)\.$/),
    expect.stringMatching(/^the textfile \/nowhere\/at\/all\/lab\.prom could not be notified: ENOENT/),
    expect.stringMatching(
      /^the webhook could not be notified: The address notify\.webhook\.url is empty in the environment variable NOT_THERE/,
    ),
  ])
})

test('the start is told before the end, and only once the backup is not to be skipped', async () => {
  const { watching, heard } = await night(url => ({ ping: { url: `${url}/p` } }))

  await withBackupNotifications(watching, async begin => {
    begin()
    throw unreachable()
  })

  expect(heard).toEqual(['GET /p/start', 'GET /p/fail'])
})

test('a crash of dcosctl itself is told, too, and exits 1', async () => {
  const { text, environment, record } = await night()
  const root = resolve(import.meta.dirname, '../../../..')
  const script = `
import { parseClusterFile } from '${root}/src/cluster/config/load.ts'
import { withBackupNotifications } from '${root}/test/unit/runs/backup-command/around-run.ts'
const { file } = parseClusterFile(${JSON.stringify(text)})
await withBackupNotifications({ file, configPath: '/c', environment: process.env, isScheduled: false, warn: line => process.stderr.write(line + '\\n') },
  () => new Promise(() => { setTimeout(() => { throw new TypeError('a fault of ours') }, 1); setTimeout(() => {}, 60000) }))`
  const path = join(scratch(), 'crash.ts')
  writeFileSync(path, script)

  const { status, stderr } = spawnSync(process.execPath, [path], {
    env: { ...process.env, ...environment },
    encoding: 'utf8',
  })

  expect(stderr).toContain('Error: Internal error: a fault of ours\nCode: BUG (exit 1)')
  expect(status).toBe(1)
  expect(await readLastBackupRecord(record, cluster.id)).toMatchObject({ ended: { exit: 1, code: 'BUG' } })
})

test('a record that was damaged is none: the next backup writes it anew', async () => {
  const { watching, record } = await night()
  await writeLastBackupRecord(record, remembered)
  writeFileSync(record, readFileSync(record, 'utf8').slice(0, 40))

  await withBackupNotifications(watching, () => Promise.reject(unreachable()))

  expect(await readLastBackupRecord(record, cluster.id)).toMatchObject({ ended: { exit: 10 }, lastSuccess: null })
})

test('while the one before is at work on this host another one that is to skip does so, and only tells the webhook', async () => {
  const { watching, record, heard } = await night(url => ({ ping: { url }, webhook: { url, on: ['skipped'] } }))

  await withBackupNotifications(watching, async () => {
    const before = readFileSync(record, 'utf8')
    const another = withBackupNotifications({ ...watching, isScheduled: true }, () => Promise.reject(unreachable()))
    await expect(another).rejects.toMatchObject({ code: 'SKIPPED', exitCode: 5 })
    expect(readFileSync(record, 'utf8')).toBe(before)
    throw unreachable()
  })

  expect(heard).toEqual([expect.stringContaining('"event":"skipped"'), expect.stringContaining('GET /fail')])
})

const hoursAgo = (hours: number) => new Date(Date.now() - hours * 3_600_000).toISOString()

/** A record of a backup that began so many hours ago and whose process, this one, lives. */
function underWay(hours: number) {
  const mark = readProcessStart(process.pid)
  if (mark === undefined) throw new Error('this host has no /proc')
  return { ...remembered, started: hoursAgo(hours), process: { pid: process.pid, mark }, ended: null }
}

test('one that has hung for a day is told as a failure, each night, and none is begun beside it', async () => {
  const { watching, record, heard, metrics } = await night(url => ({ ping: { url: `${url}/p` } }))
  const hung = underWay(25)
  await writeLastBackupRecord(record, hung)

  for (const _ of ['the first night', 'the second']) {
    const error = await openBackupNotifier({ ...watching, isScheduled: true }).then(
      () => undefined,
      (thrown: Error) => thrown,
    )

    expect(error).toMatchObject({ code: 'REFUSED', exitCode: 10 })
    expect(error?.message).toContain(
      `The backup that started at ${hung.started} on this host (process ${process.pid}) is still running after 1 d 1 h`,
    )
    expect(error).toMatchObject({ next: expect.arrayContaining([`end it:  kill ${process.pid}`]) })
  }

  expect(heard).toEqual(['GET /p/fail', 'GET /p/fail'])
  expect(metrics()).toMatch(/dcosctl_backup_last_failed\{.*\} 1\n/)
  expect(await readLastBackupRecord(record, cluster.id)).toEqual(hung)
})

test('one that is slow, but no day old, is still skipped beside', async () => {
  const { watching, record } = await night()
  await writeLastBackupRecord(record, underWay(23))

  const another = withBackupNotifications({ ...watching, isScheduled: true }, () => Promise.reject(unreachable()))

  await expect(another).rejects.toMatchObject({ code: 'SKIPPED', exitCode: 5 })
})

test('one that was killed is not waited for, although its number lives on as another process', async () => {
  const { watching, record } = await night()
  const another = { pid: process.pid, mark: 'another boot 1' }
  await writeLastBackupRecord(record, { ...remembered, process: another, ended: null })

  const { error } = await withBackupNotifications({ ...watching, isScheduled: true }, () =>
    Promise.reject(unreachable()),
  )

  expect(error).toMatchObject({ code: 'REFUSED' })
})

test('one that was killed is not waited for, although nobody has reaped its process', async () => {
  const { watching, record } = await night()
  const pid = await createZombie()
  await writeLastBackupRecord(record, { ...underWay(1), process: { pid, mark: String(readProcessStart(pid)) } })
  const failure = unreachable()

  const { error } = await withBackupNotifications({ ...watching, isScheduled: true }, () => Promise.reject(failure))

  expect(error?.message).toBe(failure.message)
})
