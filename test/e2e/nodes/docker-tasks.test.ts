// @module-tag extended
// Tasks in real Docker, started by the Docker containerizer of real Mesos.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { importSmallImage, registryAddress, startRegistry } from '../../lab/containers/registry.ts'
import { until } from '../../lab/deadline.ts'
import { type Lab, labUnavailable, labUp } from '../../lab/lab.ts'
import { realMesosMissing } from '../../lab/real-mesos/install.ts'
import { unless } from '../../utils/needs.ts'
import { deleteApp, putApp } from '../helpers/lab-apps.ts'
import { agentsOf, onNode } from '../helpers/lab-cluster.ts'
import { expectExit, maintain } from '../helpers/maintenance.ts'
import { clusterFileOf, type Operator, operatorOf, untilWell } from '../helpers/operator.ts'

const soon = { timeout: 120_000, interval: 1000 }
const accepted = ['--reason', 'a test', '--confirm', 'lab']
const oneMaster = ['--accept', 'single-master-outage']

describe('tasks in Docker', unless(labUnavailable({ s3: false }) ?? realMesosMissing()), () => {
  let folder = ''
  let lab: Lab
  let operator: Operator

  /** With the time of each one's start. */
  async function listContainers(): Promise<readonly string[]> {
    const script =
      "docker ps -q --filter label=MESOS_TASK_ID | xargs -r docker inspect -f '{{.Name}} {{.State.StartedAt}}'"
    const lists = await Promise.all(agentsOf(lab).map(agent => onNode(lab, agent, script)))
    return lists.join('').split('\n').slice(0, -1)
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-docker-tasks-'))
    lab = await labUp({ dir: join(folder, 'lab'), masters: 1, agents: 2, s3: false, mesos: 'real', docker: true })
    const { patience } = clusterFileOf(lab, folder)
    const cluster = { within: '10s', every: '1s', steady: '0s' }
    operator = operatorOf(lab, { file: { patience: { ...patience, cluster }, disk: { containersAfter: '1s' } } })
    for (const agent of agentsOf(lab)) await onNode(lab, agent, importSmallImage('web:1'), 120)
    await untilWell(operator)
    for (const app of ['/shop/web', '/shop/queue']) await deleteApp(lab, app)
    await putApp(lab, '/web', {
      instances: 2,
      constraints: [['hostname', 'UNIQUE']],
      cpus: 0.1,
      mem: 32,
      container: { type: 'DOCKER', docker: { image: 'web:1' } },
    })
    await until('both containers run', 120, async () => (await listContainers()).length === 2, 1000)
  })
  afterAll(async () => {
    await operator?.close()
    await lab?.down()
    rmSync(folder, { recursive: true, force: true })
  })

  test('they keep running through a restart of the agents, a restore and an upgrade', async () => {
    const before = await listContainers()
    expect(before[0]).toMatch(/^\/mesos-[0-9a-f-]{36} /)

    await expectExit(operator, 0, ['node', 'restart', '--agents', ...accepted])
    await expectExit(operator, 0, ['backup'])
    await expectExit(operator, 0, ['restore', 'latest', '--only', 'zookeeper', '--confirm', 'lab'])
    await untilWell(operator)
    await expectExit(operator, 0, ['upgrade', ...oneMaster, ...accepted])

    expect(await listContainers()).toEqual(before)
  })

  // Before the next test ends a young task. That counts as a crash, and no run waits for an app that is crashing.
  test('with a drain, the app survives a restart of Docker', async () => {
    await expectExit(operator, 0, maintain('a1', '--command', 'systemctl restart docker'))

    expect(await listContainers()).toHaveLength(2)
  })

  test('--keep-tasks pauses at the first agent whose tasks a restart of Docker has ended', async () => {
    const [, onSecondAgent] = await listContainers()
    const restartDocker = maintain('--agents', '--keep-tasks', '--command', 'systemctl restart docker')

    expect(await expectExit(operator, 20, restartDocker)).toMatch(
      /1 task has ended since the command began: marathon: web.* on a1/,
    )

    expect(await listContainers()).toContain(onSecondAgent)
    await expectExit(operator, 0, ['run', 'abandon', '--reason', 'a test'])
    await expect.poll(listContainers, soon).toHaveLength(2)
  })

  test('disk --prune deletes nothing that a container needs, running or stopped', async () => {
    const sandbox = (id: number) =>
      `/var/lib/mesos/slave/slaves/S0/frameworks/F/executors/E/runs/${id}1111111-1111-4111-8111-111111111111`
    const image = (name: string) => `${registryAddress}/${name}:1`
    await startRegistry(lab.node('a2'))
    await onNode(
      lab,
      'a2',
      `set -e
      ${['stopped', 'created', 'ended', 'unused'].map(name => `${importSmallImage(image(name))}; docker push -q ${image(name)}`).join('\n')}
      mkdir -p ${sandbox(1)} ${sandbox(2)}; touch -d '31 days ago' ${sandbox(1)} ${sandbox(2)}
      docker run --name stopped --mount type=bind,src=${sandbox(1)},dst=/work ${image('stopped')} sh -c true
      docker create --name created ${image('created')} sh -c true
      docker run --name mesos-6f1c9a52-3b0e-4d7a-9c41-0e5d2b8a7f03 ${image('ended')} sh -c true
      sleep 2`,
      180,
    )
    const running = await listContainers()

    await expectExit(operator, 0, ['disk', 'a2', '--prune', '--confirm', 'lab'])

    expect(
      (await onNode(lab, 'a2', "docker images --format '{{.Repository}}' | sed 's,.*/,,' | sort")).split('\n'),
    ).toEqual(['created', 'stopped', 'web', ''])
    expect(
      await onNode(lab, 'a2', `docker start -a stopped && docker start -a created && ls ${sandbox(1)}/..`),
    ).toMatch(/^1\S+\n$/)
    expect(await listContainers()).toEqual(running)
  })
})
