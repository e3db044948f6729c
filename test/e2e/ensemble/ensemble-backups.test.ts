// @module-tag extended
// The daily commands on an ensemble, told in order.
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { type Load, servedTree, startLoad, writeTo } from '../../lab/load/load.ts'
import { create } from '../../lab/load/writer.ts'
import { unless } from '../../utils/needs.ts'
import { cronHost, cronUnavailable } from '../helpers/cron-host.ts'
import {
  type Backup,
  expectServed,
  openSite,
  restoreAll,
  type Site,
  succeeds,
  takeBackup,
} from '../helpers/ensemble-site.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import type { Operator } from '../helpers/operator.ts'

describe('the backups of an ensemble', unless(labUnavailable({ s3: false })), () => {
  let site: Site
  let ensemble: Ensemble
  let operator: Operator
  let load: Load
  let first: Backup
  let second: Backup

  beforeAll(async () => {
    site = await openSite(5, { system: 'rust-tools' })
    ensemble = await startEnsemble(site.lab, ['zk1', 'zk2', 'zk3'], { version: '3.5.10' })
    operator = await site.operatorFor('zk1')
    load = await startLoad(ensemble)
    await load.stop()
    first = await takeBackup(operator)
    await writeTo(ensemble, create('/load/new'))
    second = await takeBackup(operator)
  })
  afterAll(() => site?.close())

  const listed = async (): Promise<readonly { backup: string }[]> =>
    JSON.parse(await succeeds(operator, 'backup', 'list', '--json')).whole

  test('list and show name them, and the zxid', async () => {
    expect(await listed()).toMatchObject([{ backup: first.name }, { backup: second.name }])
    expect(await succeeds(operator, 'backup', 'show', 'latest')).toContain(`0x${second.zxid.toString(16)}`)
  })

  test.for([
    'check --all',
    'status',
    'backup --plan',
    'backup list',
    'backup show latest',
    'backup verify --open',
    'backup diff latest',
    'restore latest --only zookeeper --plan',
  ])('%s names no part of DC/OS', async line => {
    expect(await succeeds(operator, ...line.split(' '))).not.toMatch(/DC\/OS|mesos|marathon|exhibitor|master/i)
  })

  test.for(['latest', 'live'])('diff with %s finds the one new znode', async other => {
    const [, ...lines] = (await succeeds(operator, 'backup', 'diff', first.name, other, '--json')).trim().split('\n')

    expect(lines.map(line => JSON.parse(line)).filter(({ ephemeral }) => !ephemeral)).toMatchObject([
      { change: 'created', path: '/load/new' },
    ])
  })

  test('diff counts no difference where only dcosctl has written', async () => {
    await succeeds(operator, 'backup', 'diff', 'latest', '--exit-code')
  })

  test('one passes a drill on the control host', async () => {
    const { drilled } = JSON.parse(await succeeds(operator, 'backup', 'verify', '--drill', '--json'))

    expect(drilled).toMatchObject({ differing: 0, zxid: `0x${second.zxid.toString(16)}` })
  })

  test('one without a signature is refused until it is signed', async () => {
    const plan = ['restore', first.name, '--only', 'zookeeper', '--plan']
    rmSync(join(site.store, 'lab', first.name, 'manifest.json.sig'))
    expect(await operator.dcosctl(plan)).toMatchObject({ exit: 10, stderr: expect.stringContaining('unsigned-backup') })

    await succeeds(operator, 'backup', 'sign', first.name, '--reason', 'it is ours')

    expect(await succeeds(operator, ...plan)).toContain('/load/new')
  })

  test('prune keeps what the rule says', async () => {
    await succeeds(operator, 'backup', 'prune')

    expect(await listed()).toMatchObject([{ backup: second.name }])
  })

  test('a restore goes back to an earlier zxid, and a unit that requires ZooKeeper keeps running', async () => {
    const zxid = load.record()[100]?.zxid ?? Number.NaN
    await onNode(
      site.lab,
      'zk2',
      'systemd-run --unit=broker -p Requires=zookeeper.service -p After=zookeeper.service sleep infinity',
    )
    const broker = () => onNode(site.lab, 'zk2', 'systemctl is-active broker && systemctl show -p MainPID broker')
    const before = await broker()

    await succeeds(operator, ...restoreAll('latest'), '--at', `0x${zxid.toString(16)}`)

    await expectServed(ensemble, await load.treeAt(zxid))
    expect(await broker()).toBe(before)
  })

  test("a newer, standalone server takes them, but not under the old ensemble's name alone", async () => {
    const next = await startEnsemble(site.lab, ['zk4'], { version: '3.9.5', user: 'solr', clientPort: 9983 })
    const successor = await site.successorFor('zk4')
    expect(await successor.dcosctl(restoreAll('latest'))).toMatchObject({
      exit: 10,
      stderr: expect.stringContaining('lab@zk4'),
    })
    expect((await servedTree(next)).size).toBe(0)

    await succeeds(successor, ...restoreAll('latest', 'lab@zk4'))

    await expectServed(next, second.tree)
  })

  test('staging takes them whole, and keeps its own identity and backups', async () => {
    const staging = await startEnsemble(site.lab, ['zk5'], { version: '3.9.5' })
    const tester = await site.operatorFor('zk5', 'staging')
    const listProduction = () => readdirSync(join(site.store, 'lab'), { recursive: true }).toSorted()
    const before = listProduction()
    const restore = 'restore latest --from lab --only zookeeper --accept other-cluster --reason test'.split(' ')

    const plan = await succeeds(tester, ...restore, '--plan')
    await succeeds(tester, ...restore, '--confirm', 'staging@zk5')

    expect(plan).not.toContain('Stop them')
    await expectServed(staging, second.tree)
    await succeeds(tester, 'backup')
    expect(readdirSync(join(site.store, 'staging')).length).toBeGreaterThan(0)
    expect(listProduction()).toEqual(before)
  })

  test('cron takes one once it is scheduled', unless(cronUnavailable()), async () => {
    const host = await cronHost(site.lab, 6)
    onTestFinished(() => host.end())
    const manifests = () =>
      readdirSync(site.store, { recursive: true, encoding: 'utf8' }).filter(file => file.endsWith('manifest.json'))
        .length
    const before = manifests()

    const { exit, stderr } = await host.dcosctl([
      'backup',
      'schedule',
      '--cron',
      '* * * * *',
      '--confirm',
      'lab',
      '--config',
      operator.configPath,
    ])

    expect(exit, stderr).toBe(0)
    await until('cron has taken a backup', 180, () => manifests() > before, 500)
    host.removeCrontab('dcosctl-lab')
    await until('it has ended', 60, () => !host.isAtWork())
    expect(host.mails()).toEqual([])
  })

  test('with a member down, the check fails and a backup is still taken', async () => {
    await ensemble.stop(['zk3'])
    await ensemble.untilServing(['zk1', 'zk2'])

    expect(await operator.dcosctl(['check'])).toMatchObject({ exit: 3, stdout: expect.stringContaining('zk3') })
    const { stderr } = await operator.dcosctl(['backup'])
    expect((await listed()).at(-1)?.backup, stderr).toBe(operator.runs().at(-1))
  })
})
