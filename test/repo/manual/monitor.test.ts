// Takes the scripts, the CI job and the alert rules from the manual's page about monitoring, and tries them on a real
// ensemble that loses its stores and its servers. The tests are one story, and run in their order.
// @module-tag heavy
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { buildRunMessage } from '../../../src/runs/notify/message.ts'
import { type Ensemble, ensembleUnavailable, startEnsemble } from '../../unit/clients/zookeeper/ensemble.ts'
import { connectAsApplication } from '../../unit/clients/zookeeper/plain-client.ts'
import { launcher } from '../../utils/launcher.ts'
import { notInstalled, unless } from '../../utils/needs.ts'
import {
  type AskedCluster,
  buildAskedSettings,
  expectAnswersWithMasterOff,
  expectAnswersWithStoresAway,
  findSilentGaps,
  readQuorumGauges,
  whileAway,
} from '../../utils/promised-answers.ts'
import { hasKeyAlready } from '../../utils/signing.ts'
import { expectFiringAlerts } from './alerts.ts'
import { fenced, manualFolder, page } from './pages.ts'

const monitorPage = page(`${manualFolder}/tasks/monitor.md`)
const [nagiosCheck = '', healthWriter = ''] = fenced(monitorPage, 'sh')
const [limits = '', ciJob = '', rules = ''] = fenced(monitorPage, 'yaml')

/** Debian's ZooKeeper may have a known fault. */
const standingWarning = 'zookeeper-release'

test('a promised field that is missing without a reason is found', () => {
  expect(findSilentGaps('status', { kind: 'zookeeper', lock: {} })).toEqual(
    expect.arrayContaining(['members', 'checks', 'lock.value']),
  )
  expect(findSilentGaps('status', { lock: { trouble: 'no server serves' } })).not.toContain('lock.value')
})

describe('an ensemble with a connection string', unless(ensembleUnavailable ?? notInstalled(['jq'])), () => {
  let folder: string
  let ensemble: Ensemble
  let cluster: AskedCluster
  const path = (name: string) => join(folder, name)
  const bodies: string[] = []
  const receiver = createServer(async (request, response) => {
    bodies.push((await request.toArray()).join(''))
    response.end()
  })
  /** What the node exporter would have served at each point of the story. */
  const metrics: Record<string, string> = {}

  function run(program: string, args: readonly string[]) {
    const env = { PATH: `${path('bin')}:${process.env.PATH}`, HOME: folder, XDG_STATE_HOME: path('state') }
    const { promise, resolve } = Promise.withResolvers<{ exit: number; stdout: string; stderr: string }>()
    execFile(program, args, { env, cwd: folder }, (error, stdout, stderr) =>
      resolve({ exit: error ? Number(error.code) : 0, stdout, stderr }),
    )
    return promise
  }
  const askNagios = (config = 'dcosctl.yaml', accepted = standingWarning) =>
    run('sh', ['-c', nagiosCheck, 'check_cluster', config, accepted])
  const runCiJob = () => run('sh', ['-ec', parse(ciJob)['cluster-health'].script.join('\n')])
  const verdict = (exit: number, text: RegExp) => ({ exit, stdout: expect.stringMatching(text) })

  async function scrape(config = 'dcosctl.yaml'): Promise<string> {
    await run('sh', ['-c', healthWriter, 'write_health', config, 'health.prom'])
    const lines = ['health.prom', 'backup.prom'].flatMap(name => readFileSync(path(name), 'utf8').split('\n'))
    return lines.filter(line => !line.includes(standingWarning)).join('\n')
  }

  async function killFollower(): Promise<void> {
    const modes = await Promise.all(ensemble.members.map(ensemble.mode))
    await ensemble.members[modes.indexOf('follower')]?.kill()
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-monitor-'))
    ensemble = await startEnsemble({ members: 3, tickTime: 2000 })
    const application = await connectAsApplication(ensemble.members)
    await application.create('/app', 'data')
    await application.close()
    await once(receiver.listen(0, '127.0.0.1'), 'listening')

    const stores = [path('main'), path('second')] as const
    for (const made of [...stores, path('bin')]) mkdirSync(made)
    symlinkSync(launcher, path('bin/dcosctl'))
    hasKeyAlready(path('state'))
    const settings = buildAskedSettings(stores, `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`)
    const file = {
      kind: 'zookeeper',
      cluster: { name: 'lab', id: 'aa11bb22-0000-4000-8000-00000000cafe' },
      connect: ensemble.members.map(({ port }) => `127.0.0.1:${port}`).join(),
      ...settings,
      ...parse(limits),
      notify: { ...settings.notify, textfile: path('backup.prom') },
    }
    writeFileSync(path('dcosctl.yaml'), JSON.stringify(file), { mode: 0o600 })
    cluster = {
      configPath: path('dcosctl.yaml'),
      stores,
      dcosctl: args => run(launcher, args),
      takeMessages: () => bodies.splice(0).map(body => JSON.parse(body)),
    }
  })

  afterAll(async () => {
    receiver.close()
    await ensemble?.stop()
    rmSync(folder, { recursive: true, force: true })
  })

  test('without a backup, the check warns and the job fails', async () => {
    expect(await askNagios()).toMatchObject(verdict(1, /^WARNING: .*backup-fresh: /))
    expect(await runCiJob()).toMatchObject({ exit: 3 })
  })

  test('with one, both pass', async () => {
    expect(await cluster.dcosctl(['backup', '--unattended', '--upkeep'])).toMatchObject({ exit: 0 })

    expect(await askNagios()).toMatchObject(verdict(0, /^OK: lab is healthy/))
    expect(await runCiJob()).toMatchObject({ exit: 0 })
    metrics.healthy = await scrape()
    expect(readQuorumGauges(metrics.healthy)).toEqual({ zookeeper: { up: 1, serving: 3, down: 0, unknown: 0 } })
  })

  test("another run's plan, result and message have their promised fields", async () => {
    const restore = 'restore latest --only path:/app --into /copy --json'.split(' ')
    const ask = async (...flags: string[]) => JSON.parse((await cluster.dcosctl([...restore, ...flags])).stdout)

    const plan = await ask('--plan')
    const result = await ask('--confirm', 'lab')
    // Only a pause or a rollout would send it.
    const message = buildRunMessage({ run: result.run, plan, status: result.status, error: undefined })

    expect(findSilentGaps('A plan', plan)).toEqual([])
    expect(findSilentGaps("A run's result", result)).toEqual([])
    expect(findSilentGaps('The webhook, about another run', message)).toEqual([])
  })

  test('if dcosctl has no cluster file, or prints nothing, the check is unknown', async () => {
    expect(await askNagios('missing.yaml')).toMatchObject(verdict(3, /^UNKNOWN: .*missing\.yaml/))
    for (const silent of ['dcosctl', 'jq'])
      expect(
        await run('sh', ['-c', `${silent}() { :; }\n${nagiosCheck}`, 'check_cluster', 'dcosctl.yaml']),
      ).toMatchObject(verdict(3, new RegExp(`^UNKNOWN: ${silent} gave no answer`)))
    metrics.withoutFile = await scrape('missing.yaml')
  })

  test('a changed byte in the store fails the job', async () => {
    const [object = ''] = globSync(path('main/lab/*/**/*.zst'))
    const bytes = readFileSync(object)
    rmSync(object)
    writeFileSync(
      object,
      bytes.map((byte, index) => (index === 9 ? byte ^ 1 : byte)),
    )

    const { exit } = await runCiJob()

    writeFileSync(object, bytes)
    expect(exit).toBe(3)
  })

  test('stores that are away never read as healthy', async () => {
    await expectAnswersWithStoresAway(cluster)

    await whileAway(cluster.stores, async () => {
      const accepted = `${standingWarning} backup-fresh backup-shrunk`
      expect(await askNagios('dcosctl.yaml', accepted)).toMatchObject(
        verdict(1, /^WARNING: .*backup-shrunk: can't tell/),
      )
      expect(await runCiJob()).toMatchObject({ exit: 1, stdout: 'false\n' })
      metrics.withoutStores = await scrape()
    })
  })

  test('nor does a server that is off, although the quorum holds', async () => {
    await killFollower()

    await expectAnswersWithMasterOff(cluster)
    expect(await askNagios()).toMatchObject(verdict(2, /^CRITICAL: .*zookeeper-quorum: /))
    expect(await runCiJob()).toMatchObject({ exit: 3 })
    metrics.twoOfThree = await scrape()
    expect(readQuorumGauges(metrics.twoOfThree)).toEqual({ zookeeper: { up: 1, serving: 2, down: 1, unknown: 0 } })
  })

  test('with the next server, the quorum is lost', async () => {
    await killFollower()
    const listModes = async () => (await Promise.all(ensemble.members.map(ensemble.mode))).filter(Boolean)
    await expect.poll(listModes).toEqual([])

    expect(await askNagios()).toMatchObject(verdict(2, /^CRITICAL: /))
    metrics.oneOfThree = await scrape()
    expect(readQuorumGauges(metrics.oneOfThree)).toEqual({ zookeeper: { up: 0, serving: 0, down: 3, unknown: 0 } })
  })

  describe('the alert rules', unless(notInstalled(['promtool'])), () => {
    const withFailed = (task: string) => metrics.healthy?.replace(new RegExp(`(_last_${task}_failed\\{.*) 0`), '$1 1')

    test('are valid, and name only metrics that dcosctl has printed', async () => {
      writeFileSync(path('rules.yaml'), rules)

      expect(await run('promtool', ['check', 'rules', '--lint-fatal', 'rules.yaml'])).toMatchObject({ exit: 0 })
      expect(rules.match(/dcosctl_\w+/g)?.filter(name => !metrics.healthy?.includes(`\n${name}{`))).toEqual([])
    })

    test.each([
      ['a healthy cluster', () => metrics.healthy, []],
      ['two of three servers', () => metrics.twoOfThree, ['CheckFails ticket', 'ServerLost ticket']],
      ['one of three', () => metrics.oneOfThree, ['CheckFails ticket', 'QuorumLost page', 'ServerLost ticket']],
      ['no stores', () => metrics.withoutStores, ['BackupFailed ticket', 'CheckFails ticket', 'StoreInTrouble ticket']],
      ['checks that cannot run', () => metrics.withoutFile, ['HealthUnknown page']],
      ['no metrics', () => '', ['HealthUnknown page', 'NoRecentBackup page']],
      ['a failed prune', () => withFailed('prune'), ['PruneFailed ticket']],
      ['a failed verification', () => withFailed('verify'), ['VerificationFailed ticket']],
    ])('for %s', (_, getMetrics, alerts) => {
      expectFiringAlerts({ rules, metrics: getMetrics(), minutes: 20 }, alerts)
    })

    test('for files that nobody has renewed for 31 hours', () => {
      const alerts = ['HealthUnknown page', 'NoRecentBackup page', 'StoreInTrouble ticket']
      expectFiringAlerts({ rules, metrics: metrics.healthy, minutes: 31 * 60 }, alerts)
    })
  })
})
