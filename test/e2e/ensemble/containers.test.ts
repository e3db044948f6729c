// @module-tag extended
// @module-tag long
// ZooKeeper in real Docker and Podman: what reads, and containers that are broken or gone.
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { composeFile } from '../../lab/containers/members.ts'
import type { Ensemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { writeTo } from '../../lab/load/load.ts'
import { create } from '../../lab/load/writer.ts'
import { unless } from '../../utils/needs.ts'
import { startMixedContainers } from '../helpers/container-site.ts'
import { openSite, type Site, takeBackup } from '../helpers/ensemble-site.ts'
import { abandon, restart, steadySeconds } from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { expectExit } from '../helpers/maintenance.ts'
import type { Operator } from '../helpers/operator.ts'

describe('members in containers', unless(labUnavailable({ s3: false })), () => {
  let site: Site
  let ensemble: Ensemble
  let operator: Operator

  beforeAll(async () => {
    site = await openSite(3, { docker: true, steadySeconds })
    ensemble = await startMixedContainers(site, '3.8.6')
    operator = await site.operatorFor('zk1')
  })
  afterAll(() => site?.close())

  const policyOnZk1 = () => onNode(site.lab, 'zk1', "docker inspect -f '{{.HostConfig.RestartPolicy.Name}}' zookeeper")

  test('they are checked, backed up and drilled, and their logs are read', async () => {
    const checked = await expectExit(operator, 0, ['check'])
    expect(checked.match(/(?<=(warning|error|unknown) )[\w-]+/g)).toEqual(['zookeeper-purging'])
    expect(checked).toContain('the container zookeeper, zookeeper.service')

    const log = await expectExit(operator, 0, ['node', 'logs', '--members'])
    for (const name of ensemble.names) expect(log).toContain(`Z ${name} INFO`)

    await takeBackup(operator)
    for (const name of ['zk1', 'zk2']) {
      await expectExit(operator, 0, ['backup', 'verify', '--drill-on', name])
      expect(await onNode(site.lab, name, 'docker ps -aq --filter name=dcosctl')).toBe('')
    }
  })

  test('a trial finds settings in a container with which it would not start again', async () => {
    await onNode(
      site.lab,
      'zk1',
      "docker exec zookeeper sh -c 'cp /conf/zoo.cfg /tmp; echo tickTime=soon >>/conf/zoo.cfg'",
    )
    onTestFinished(async () => void (await onNode(site.lab, 'zk1', 'docker exec zookeeper cp /tmp/zoo.cfg /conf')))

    expect(await expectExit(operator, 20, restart('zk1'))).toMatch(
      /in a trial on zk1, the server ends at its start.*soon/,
    )

    await expectExit(operator, 0, abandon)
    expect(await onNode(site.lab, 'zk1', 'docker ps -aq | wc -l; docker volume ls -q | wc -l')).toMatch(/^1\n3\s*$/)
  })

  test('a run goes on past a member that had no container at the login', async () => {
    await onNode(site.lab, 'zk3', 'systemctl stop zookeeper')

    await expectExit(operator, 0, restart('zk3', 'zk1'))
    await ensemble.untilServing()
    await writeTo(ensemble, create('/after-the-restart', ''))
  })

  test('a command that recreates a container without its quorum port pauses the run, and the advice repairs it', async () => {
    const replacePort = (from: string, to: string) => [
      '--install-command',
      `[ $(hostname) != zk1 ] || { sed -i s/${from}/${to}/ ${composeFile} && docker-compose -f ${composeFile} up -d; }`,
    ]
    // So that zk1 follows, and the leader's turn comes after it.
    await expectExit(operator, 0, restart('zk1'))

    const paused = await expectExit(operator, 20, restart('--members', ...replacePort('2888:2888', '2889:2889')))

    expect(paused).toContain('the container on zk1 does not publish port 2888')
    expect(paused).toContain('dcosctl node restart zk1 --install-command')
    await expectExit(operator, 0, abandon)
    await expectExit(operator, 0, restart('zk1', ...replacePort('2889:2889', '2888:2888')))
    expect(await expectExit(operator, 0, ['check'])).not.toContain('does not publish')
    await writeTo(ensemble, create('/after-the-repair', ''))
  })

  test('status quotes why a container has ended, and a restart brings a stopped one back', async () => {
    await onNode(
      site.lab,
      'zk1',
      "docker exec zookeeper sh -c 'echo tickTime=soon >>/conf/zoo.cfg' && docker restart zookeeper",
    )
    await expect
      .poll(async () => (await operator.dcosctl(['status'])).stdout.replaceAll(/\s+/g, ' '), { timeout: 120_000 })
      .toMatch(/zk1 ended \d+ times, last .*dcosctl node logs zk1/)

    await onNode(site.lab, 'zk1', `docker rm -f zookeeper && docker-compose -f ${composeFile} up --no-start`)
    await expectExit(operator, 0, restart('zk1'))
    expect(await policyOnZk1()).toContain('unless-stopped')
  })
})
