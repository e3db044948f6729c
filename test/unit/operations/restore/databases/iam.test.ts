// A restore of the IAM database. The scripts run for real; DC/OS' two programs are simulated, and keep the database in a file.
// @module-tag heavy
import { existsSync, readdirSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { describe, expect, test } from 'vitest'
import { getSuggestedArgs } from '../../../../../src/base/text/suggestion.ts'
import type { StepContext } from '../../../../../src/engine/ports.ts'
import { iamAnswersCheck, iamRestoredCheck } from '../../../../../src/operations/restore/iam/gates.ts'
import { planIamRestore } from '../../../../../src/operations/restore/iam/plan-iam.ts'
import {
  buildRestoreIamScript,
  getSavedIamDumpPath,
  getUploadedIamDumpPath,
} from '../../../../../src/operations/restore/iam/scripts.ts'
import { reloadIamHandler, restoreIamHandler, saveIamHandler } from '../../../../../src/operations/restore/iam/steps.ts'
import { planRestore } from '../../../../../src/operations/restore/plan-restore.ts'
import type { DcosPlan } from '../../../../../src/plan/dcos-plan.ts'
import { until } from '../../../../lab/deadline.ts'
import { asCommand } from '../../../../utils/as-command.ts'
import { gateContextOf } from '../../../../utils/contexts.ts'
import { noteTexts } from '../../../../utils/plan-notes.ts'
import { contextOf } from '../swap/swap-masters.ts'
import { folderMasters, optionsFor } from './folder-masters.ts'

const dumpOf = (users: Readonly<Record<string, string>>, key = 'one') => `CREATE TABLE configs (id INT8, key STRING);
CREATE TABLE users (id INT8, uid STRING);

INSERT INTO configs (id, key, value) VALUES
\t(1, 'privkey', e'secret-key\\n${key}');

INSERT INTO users (uid, passwordhash) VALUES
${Object.entries(users)
  .map(([uid, hash]) => `\t('${uid}', 'secret-${hash}')`)
  .join(',\n')};
`
const backedUp = dumpOf({ ann: 'a', bob: 'b', cy: 'c' })
const current = dumpOf({ ann: 'a', cy: 'changed', dee: 'd' }, 'two')
const database = '/var/lib/database.sql'
const { run, signal } = contextOf(1)
const [saved, uploaded] = [getSavedIamDumpPath(run), getUploadedIamDumpPath(run)]

const restoreActionOf = ({ stages }: DcosPlan) => {
  const action = stages
    .flatMap(({ parts }) => parts.flatMap(part => (part.kind === 'step' ? [part.action] : [])))
    .find(one => one.type === 'restore-iam')
  if (!action) throw new Error('The plan restores nothing.')
  return action
}

async function setUp(version?: string) {
  const cluster = folderMasters(3)
  const { ctx } = cluster
  for (const master of cluster.all) {
    master.write(database, current)
    master.program('/opt/mesosphere/bin/iam-database-backup', `echo '[INFO] dumping' >&2; cat ${database}`)
    master.program('/opt/mesosphere/bin/iam-database-restore', `cat "$1" >${database}`)
  }
  const backup = await cluster.backUp('iam-database', Buffer.from(backedUp), version)
  const logged: string[] = []
  const stepOf = (part: string, more: Partial<StepContext> = {}) =>
    contextOf(1, { part, log: line => logged.push(String(line)), ...more })
  const plan = () => planIamRestore(ctx, backup, optionsFor('iam'))
  return {
    ...cluster,
    m1: cluster.master('m1'),
    backup,
    logged,
    stepOf,
    plan,
    save: () => saveIamHandler.perform({ type: 'save-iam', node: 'm1' }, ctx, stepOf('iam/save')),
    reload: (more?: Partial<StepContext>) =>
      reloadIamHandler.perform({ type: 'reload-iam', node: 'm1' }, ctx, stepOf('iam/m1/reload', more)),
  }
}

describe('the plan', () => {
  test('names the users that change, and shows no hash or key', async () => {
    const plan = await (await setUp()).plan()

    expect(noteTexts(plan).slice(1, 6)).toEqual([
      'The database now has 3 users.',
      'Lost: 1 user (dee).',
      'Changed back: 1 user (cy).',
      'Other tables that change: configs.',
      'The backup has another key for signing login tokens, so everybody must log in again.',
    ])
    // With --confirm, only losses are printed. A saved plan is compared by them.
    expect(plan.notes).toContainEqual(
      expect.objectContaining({ topic: 'loss', items: ['bob'], losses: [expect.objectContaining({ items: ['bob'] })] }),
    )
    expect(JSON.stringify(plan)).not.toContain('secret')
  })

  test('uses a master on which the database answers', async () => {
    const { m1, plan } = await setUp()
    await m1.sh(`rm ${database}`)

    expect(restoreActionOf(await plan())).toMatchObject({ node: 'm2' })
  })

  test("replaces a database that can't be saved only if that is accepted by name", async () => {
    const { all, ctx, backup, stepOf, m1 } = await setUp()
    const flags = { only: 'iam', how: 'merge' } as const
    const accepting = { ...flags, accept: ['unsaved-iam'], reason: 'it was dropped' }
    const needless = await asCommand(planRestore)(ctx, backup.backup, accepting)
    expect([needless.accepted, restoreActionOf(needless).unsaved]).toEqual([[], undefined])
    for (const master of all) await master.sh(`rm ${database}`)

    await expect(asCommand(planRestore)(ctx, backup.backup, flags)).rejects.toThrow('WITHOUT being saved')
    const plan = await asCommand(planRestore)(ctx, backup.backup, accepting)
    await restoreIamHandler.perform(restoreActionOf(plan), ctx, stepOf('iam/restore'))

    expect(plan.accepted).toMatchObject([{ what: 'unsaved-iam' }])
    expect(m1.read(database)).toBe(backedUp)
  })

  test('is refused for a backup of another version of DC/OS', async () => {
    await expect((await setUp('2.2.1')).plan()).rejects.toThrow('was taken from DC/OS 2.2.1')
  })
})

describe('the restore', () => {
  test('saves the database for root alone, loads the dump, and leaves no copy of it', async () => {
    const { ctx, m1, plan, save, stepOf, logged } = await setUp()
    const action = restoreActionOf(await plan())
    const check = () =>
      iamRestoredCheck({ type: 'iam-restored', node: 'm1', source: action.source }, ctx, gateContextOf({ signal }))
    m1.program('/opt/mesosphere/bin/iam-database-restore', `stat -c %a "$1" >/var/lib/mode; cat "$1" >${database}`)
    expect(await check()).toMatchObject({ passed: false, observed: expect.stringContaining('configs, users') })

    logged.push(await save(), await restoreIamHandler.perform(action, ctx, stepOf('iam/restore')))

    expect([m1.read(database), m1.read(saved), m1.read('/var/lib/mode')]).toEqual([backedUp, current, '600\n'])
    expect(statSync(m1.path(saved)).mode & 0o777).toBe(0o600)
    expect((await m1.sh('grep -rl secret /var/lib/dcosctl /run/dcosctl')).stdout).toBe(`${m1.path(saved)}\n`)
    expect(logged).toContain(`${saved} on m1`)
    expect(logged.join()).not.toContain('secret')
    expect(await check()).toMatchObject({ passed: true })
    expect(await restoreIamHandler.probe(action, ctx, stepOf('iam/restore'))).toBe('in-place')
  })

  test('also saves what was changed while the run was paused, beside the first dump', async () => {
    const { ctx, m1, plan, save, stepOf } = await setUp()
    const action = restoreActionOf(await plan())
    await save()
    m1.write(database, dumpOf({ late: 'l' }))

    await restoreIamHandler.perform(action, ctx, stepOf('iam/restore'))

    const dumps = readdirSync(m1.path(dirname(saved))).filter(name => name.endsWith('.sql'))
    expect(dumps.toSorted().map(name => m1.read(`${dirname(saved)}/${name}`))).toEqual([dumpOf({ late: 'l' }), current])
  })

  test('loads nothing if the current database gives an empty dump', async () => {
    const { ctx, m1, plan, stepOf } = await setUp()
    const action = restoreActionOf(await plan())
    m1.program('/opt/mesosphere/bin/iam-database-backup', '')

    await expect(restoreIamHandler.perform(action, ctx, stepOf('iam/restore'))).rejects.toThrow("can't be dumped")

    expect([m1.read(database), existsSync(m1.path(uploaded))]).toEqual([current, false])
    expect(await iamAnswersCheck({ type: 'iam-answers', node: 'm1' }, ctx, gateContextOf({ signal }))).toMatchObject({
      passed: false,
    })
  })

  test('a load that fails leads to its log, and going on without users names the danger at once', async () => {
    const { ctx, m1, plan, stepOf } = await setUp()
    const action = restoreActionOf(await plan())
    m1.program('/opt/mesosphere/bin/iam-database-restore', 'echo bad SQL; exit 1')
    m1.write(database, 'CREATE TABLE users (id INT8, uid STRING);\n')

    const error = await restoreIamHandler.perform(action, ctx, stepOf('iam/restore')).catch(thrown => thrown)
    const verdict = await iamRestoredCheck(
      { type: 'iam-restored', node: 'm1', source: action.source },
      ctx,
      gateContextOf({ signal }),
    )

    expect(m1.read(getSuggestedArgs(error.suggestion).at(-1) ?? '')).toBe('bad SQL\n')
    expect(verdict).toMatchObject({ passed: false, waiting: 'final' })
    expect(String(verdict.suggestion)).toContain('becomes administrator')
  })

  test('loads nothing that differs from what was sent', async () => {
    const { m1 } = await setUp()
    m1.write(uploaded, backedUp.slice(0, 100))

    const { stderr } = await m1.sh(buildRestoreIamScript(run, 'ab'.repeat(32), true))

    expect([stderr, m1.read(database)]).toEqual(['the dump did not arrive as it was sent\n', current])
  })

  test('keeps the rows that an error quotes out of its messages, and removes the dump', async () => {
    const { ctx, m1, plan, stepOf, logged } = await setUp()
    m1.program('/opt/mesosphere/bin/iam-database-restore', 'cat "$1"; cat "$1" >&2; exit 1')

    const error = await restoreIamHandler
      .perform(restoreActionOf(await plan()), ctx, stepOf('iam/restore'))
      .catch(String)

    expect(error).toContain('iam-database-restore ended with exit 1')
    expect([error, ...logged].join()).not.toContain('secret')
    expect(existsSync(m1.path(uploaded))).toBe(false)
  })

  test('goes on without dcosctl, and is then followed instead of started again', async () => {
    const { ctx, m1, plan, stepOf, logged } = await setUp()
    const action = restoreActionOf(await plan())
    m1.program(
      '/opt/mesosphere/bin/iam-database-restore',
      `echo x >>/var/lib/starts; while [ -e /var/lib/hold ]; do sleep 0.05; done; cat "$1" >${database}`,
    )
    m1.write('/var/lib/hold', '')
    const detach = new AbortController()
    const first = restoreIamHandler.perform(action, ctx, stepOf('iam/restore', { signal: detach.signal })).catch(String)
    await until('it is loading', 60, () => m1.read('/var/lib/starts') !== '')
    detach.abort()
    const uploadedAt = statSync(m1.path(uploaded)).mtimeMs

    expect(await restoreIamHandler.probe(action, ctx, stepOf('iam/restore'))).toBe('under-way')
    const second = restoreIamHandler.perform(action, ctx, stepOf('iam/restore', { token: 2 }))
    await until('it was found', 60, () => logged.includes('the script is still running'))
    expect(statSync(m1.path(uploaded)).mtimeMs).toBe(uploadedAt)
    await m1.sh('rm /var/lib/hold')
    await Promise.all([first, second])

    expect([m1.read(database), m1.read('/var/lib/starts')]).toEqual([backedUp, 'x\n'])
  })
})

describe('the reload', () => {
  const key = '/run/dcos/dcos-bouncer/bouncer_private.key'
  const restarts = (log: string) => log.split('\n').filter(line => line.startsWith('restart'))

  async function withUnits(...active: readonly string[]) {
    const cluster = await setUp()
    cluster.m1.write(key, 'the old key')
    cluster.m1.serviceFolder(dirname(key))
    for (const unit of active) cluster.m1.write(`/run/dcos/units/${unit}`, 'active\n')
    return cluster
  }

  test("removes Bouncer's copy of the key before it restarts Bouncer, and then restarts Admin Router", async () => {
    const { m1, reload } = await withUnits('dcos-bouncer', 'dcos-adminrouter')
    m1.program('/run/dcos/units/dcos-bouncer.start', `[ -e ${key} ] || printf 'the restored key' >${key}`)

    expect(await reload()).toBe('restarted dcos-bouncer and dcos-adminrouter')

    expect(restarts(m1.read('/run/dcos/units/log'))).toEqual(['restart dcos-bouncer', 'restart dcos-adminrouter'])
    expect(m1.read(key)).toBe('the restored key')
  })

  test('leaves stopped units stopped, but without the old key', async () => {
    const { m1, reload } = await withUnits()

    await reload()

    expect([m1.read('/run/dcos/units/log'), m1.read(key)]).toEqual(['', ''])
  })

  test('fails while an Admin Router that served does not come back, also in a second attempt', async () => {
    const { m1, reload } = await withUnits('dcos-bouncer', 'dcos-adminrouter')
    m1.program('/run/dcos/units/dcos-adminrouter.start', 'exit 1')
    // Each look at the clock takes 100 s.
    m1.program('/usr/local/sbin/date', 'echo >>/var/lib/ticks; echo "$(wc -l </var/lib/ticks)00"')

    await expect(reload()).rejects.toThrow('Admin Router does not start')
    await expect(reload({ attempt: 2 })).rejects.toThrow('Admin Router does not start')
  })
})
