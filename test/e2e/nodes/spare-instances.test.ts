// @module-tag extended
// On real Mesos, no drain or maintenance takes more from an app or an SDK service than it can spare.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { realMesosMissing } from '../../lab/real-mesos/install.ts'
import { listRunningPods, readPodFiles, startService, untilServiceIsComplete, writePodFiles } from '../../lab/sdk.ts'
import { askMarathon, untilAppRuns } from '../../lab/volumes.ts'
import { unless } from '../../utils/needs.ts'
import { askLeader } from '../helpers/jobs.ts'
import { appsNow, deleteApp } from '../helpers/lab-apps.ts'
import { expectExit, maintain } from '../helpers/maintenance.ts'
import { clusterFileOf, type Operator, operatorOf, untilWell } from '../helpers/operator.ts'
import { drive } from '../helpers/run-story.ts'

describe('with three agents', unless(labUnavailable({ s3: false }) ?? realMesosMissing()), () => {
  const folder = mkdtempSync(join(tmpdir(), 'dcosctl-spare-'))
  let lab: Lab
  let operator: Operator
  const type = (exit: number, args: readonly string[]) => expectExit(operator, exit, args)
  const confirmed = (...args: readonly string[]) => [...args, '--confirm', 'lab']
  const getRaft = async () => (await askMarathon(lab, 'GET', '/v2/apps/raft')).app
  const listStates = async () =>
    JSON.parse((await operator.dcosctl(['node', 'list', '--json'])).stdout)
      .nodes.filter(({ name }) => name.startsWith('a'))
      .map(({ state }) => state)

  beforeAll(async () => {
    lab = await labUp({ dir: join(folder, 'lab'), masters: 1, agents: 3, s3: false, mesos: 'real' })
    const patience = { ...clusterFileOf(lab, folder).patience, agent: { within: '90s', every: '1s', steady: '0s' } }
    operator = operatorOf(lab, { file: { patience, upgrade: { agents: { atMost: 3, canaries: 0 } } } })
    await untilWell(operator)
    for (const id of (await appsNow(lab)).keys()) await deleteApp(lab, id)
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  /** Returns the lowest count while the command runs. */
  async function watch(command: Promise<string>, count: () => Promise<number>): Promise<number> {
    const counts: number[] = []
    while (!(await Promise.race([command, pause(300)]))) counts.push(await count())
    return Math.min(...counts)
  }

  const untilOneIsKilled = () => until('a kill', 120, async () => (await getRaft()).tasksHealthy < 3)

  /** Returns the agent that has all three instances. */
  async function packRaft(delaySeconds: number): Promise<string> {
    if ((await appsNow(lab)).has('/raft')) await deleteApp(lab, '/raft')
    const healthChecks = [{ protocol: 'COMMAND', command: { value: 'true' }, delaySeconds }]
    await askMarathon(lab, 'PUT', '/v2/apps/raft', {
      cmd: 'sleep 1000',
      cpus: 0.1,
      mem: 32,
      instances: 3,
      healthChecks,
    })
    await untilAppRuns(lab, '/raft', 3)
    const hosts = new Set((await getRaft()).tasks.map(({ host }) => host))
    expect(hosts.size).toBe(1)
    return lab.description.nodes.find(({ address }) => hosts.has(address))?.name ?? ''
  }

  test('an app on one agent keeps two of three instances through a maintenance of all', async () => {
    await packRaft(3)
    const { version } = await getRaft()

    const report = type(0, maintain('--agents', '--command', 'true'))

    expect(await watch(report, async () => (await getRaft()).tasksHealthy)).toBe(2)
    expect(await report).toContain('Lowest seen 2 of 3: /raft.')
    expect(await getRaft()).toMatchObject({ tasksHealthy: 3, version })
  })

  test('an abandon after a kill in the middle of a move activates the agent again', async () => {
    const agent = await packRaft(20)
    const typed = drive(operator, confirmed('node', 'drain', agent))
    await untilOneIsKilled()
    typed.kill('SIGKILL')
    await typed.ended
    expect(await listStates()).toContain('deactivated')

    await type(0, ['run', 'abandon', '--reason', 'a test'])

    expect(await listStates()).toEqual(['active', 'active', 'active'])
  })

  test('a replacement that finds no place pauses the run, with the agent active again', async () => {
    const agent = await packRaft(20)
    const typed = drive(operator, confirmed('node', 'drain', agent))
    await untilOneIsKilled()
    const quota = { role: 'slave_public', limits: { cpus: { value: 0.2 } } }
    const limit = (quotas: object) =>
      askLeader(lab, '/api/v1', { type: 'UPDATE_QUOTA', update_quota: { force: true, quota_configs: [quotas] } })
    await limit(quota)

    const { exit, stdout, stderr } = await typed.ended

    expect([exit, (stdout + stderr).replaceAll(/\s+/g, ' ')]).toEqual([
      21,
      expect.stringContaining('/raft finds no place'),
    ])
    expect(await listStates()).toEqual(['active', 'active', 'active'])
    await limit({ role: quota.role })
    await untilAppRuns(lab, '/raft', 3)
    const resumed = type(0, ['run', 'resume'])
    expect(await watch(resumed, async () => (await getRaft()).tasksHealthy)).toBe(2)
    await type(0, confirmed('node', 'activate', agent))
    await deleteApp(lab, '/raft')
  })

  test('an SDK service with volumes on its executors loses one pod, and two only by its name', async () => {
    const name = 'data/cassandra'
    await startService(lab, name, { pods: 3, role: 'data' })
    writePodFiles(lab, name, 'rows')
    const countReady = async () => (await listRunningPods(lab, name)).filter(({ isReady }) => isReady).length

    const report = type(0, maintain('--agents', '--command', 'true', '--accept', 'app-outage'))
    expect(await watch(report, countReady)).toBe(2)

    expect(await type(10, confirmed('node', 'drain', 'a1', 'a2'))).toMatch(
      /data\/cassandra loses 2 of 3 instances with a1, a2.*--accept app-outage:data\/cassandra/,
    )
    await type(0, confirmed('node', 'drain', 'a1'))
    expect(await type(10, confirmed('node', 'drain', 'a2'))).toContain('lacks 1 already')
    await type(0, confirmed('node', 'drain', 'a2', '--accept', `app-outage:${name}`, '--reason', 'a test'))
    await type(0, confirmed('node', 'activate', 'a1', 'a2'))
    await untilServiceIsComplete(lab, name)
    expect(readPodFiles(lab, name)).toEqual(['rows', 'rows', 'rows'])
  })
})
