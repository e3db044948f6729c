// @module-tag extended
// @module-tag long
// ZooKeeper in real Docker and Podman: what reads, and what restarts one member at a time.
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { composeFile, createScript } from '../../lab/containers/members.ts'
import { startCounter } from '../../lab/counter/counter.ts'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { writeTo } from '../../lab/load/load.ts'
import { create } from '../../lab/load/writer.ts'
import { unless } from '../../utils/needs.ts'
import { loadRelease, startMixedContainers } from '../helpers/container-site.ts'
import { openSite, type Site, takeBackup } from '../helpers/ensemble-site.ts'
import { abandon, confirm, expectRounds, restart, steadySeconds } from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { expectExit, maintain } from '../helpers/maintenance.ts'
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

  test('a client loses no write and no session through a restart and an upgrade', async () => {
    const counter = await startCounter(ensemble)
    onTestFinished(() => counter.stop())

    const restarted = await expectExit(operator, 0, restart('--members'))
    // Confluent's image writes its settings at each start.
    expect(restarted.match(/not tried on \w+/g)).toEqual(['not tried on zk3'])
    await expectRounds(ensemble, counter, '3.8.6')
    expect(await policyOnZk1()).toContain('unless-stopped')

    await loadRelease(ensemble, '3.9.5')
    const command = `sed -i "s/:$DCOSCTL_FROM/:$DCOSCTL_TO/" ${composeFile} ${createScript} /etc/systemd/system/zookeeper.service
      case $(hostname) in zk1) docker-compose -f ${composeFile} up -d ;; zk2) podman rm zookeeper && sh ${createScript} && podman start zookeeper ;; esac`
    const upgrade = ['upgrade', '--to', '3.9.5', '--install-command', command.replace('\n', ';')]
    expect(await expectExit(operator, 0, [...upgrade, '--plan'])).toContain('your command brings was not tried')
    await expectExit(operator, 0, [...upgrade, ...confirm])
    await expectRounds(ensemble, counter, '3.9.5')
  })

  test('a host is not rebooted while its container would stay down, and then it is', async () => {
    await onNode(site.lab, 'zk1', 'docker update --restart on-failure zookeeper')
    expect(await expectExit(operator, 20, maintain('--members', '--reboot', 'always'))).toContain(
      'would not start it at boot',
    )

    await onNode(site.lab, 'zk1', 'docker update --restart unless-stopped zookeeper')
    await expectExit(operator, 0, ['run', 'resume'])
    await ensemble.untilServing()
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
      .toMatch(/zk1 fails each time it starts.*dcosctl node logs zk1/)

    await onNode(site.lab, 'zk1', `docker rm -f zookeeper && docker-compose -f ${composeFile} up --no-start`)
    await expectExit(operator, 0, restart('zk1'))
    expect(await policyOnZk1()).toContain('unless-stopped')
  })
})

test(
  'data on no volume is an error, is backed up, and is kept from a command',
  unless(labUnavailable({ s3: false })),
  async () => {
    const site = await openSite(1, { docker: true })
    onTestFinished(() => site.close())
    await startEnsemble(site.lab, ['zk1'], { start: 'docker', image: 'bitnami', storage: 'none', clientPort: 12181 })
    const operator = await site.operatorFor('zk1')

    expect(await expectExit(operator, 3, ['check'])).toContain(
      'FAILED data-on-volumes zk1: no volume for /bitnami/zookeeper/data',
    )
    await takeBackup(operator)
    const command = restart('zk1', '--install-command', 'true', '--accept', 'outage')
    expect(await expectExit(operator, 10, command)).toContain('is on no volume')
    await expectExit(operator, 0, restart('zk1', '--accept', 'outage'))
  },
)

test(
  'the official image without any variable is tried and restarted',
  unless(labUnavailable({ s3: false })),
  async () => {
    const site = await openSite(1, { docker: true })
    onTestFinished(() => site.close())
    const ensemble = await startEnsemble(site.lab, ['zk1'], { version: '3.8.6', start: 'docker' })
    await onNode(
      site.lab,
      'zk1',
      'docker rm -f zookeeper; docker run -d -p 2181:2181 -v data:/data -v log:/datalog zookeeper:3.8.6',
    )
    await ensemble.untilServing()

    const output = await expectExit(await site.operatorFor('zk1'), 0, restart('zk1', '--accept', 'outage'))

    expect(output).not.toMatch(/left out|not tried on/)
  },
)

test(
  'a command that leaves the data behind in anonymous volumes pauses, and its advice brings the data back',
  unless(labUnavailable({ s3: false })),
  async () => {
    const site = await openSite(1, { docker: true })
    onTestFinished(() => site.close())
    const ensemble = await startEnsemble(site.lab, ['zk1'], { version: '3.8.6', start: 'docker' })
    const recreate = (options: string) =>
      `docker rm -f zookeeper; docker run -d --name zookeeper -p 2181:2181 ${options} zookeeper:3.8.6`
    await onNode(site.lab, 'zk1', recreate(''))
    await ensemble.untilServing()
    const operator = await site.operatorFor('zk1')
    await takeBackup(operator)

    const volumes = await onNode(
      site.lab,
      'zk1',
      "docker inspect -f '{{range .Mounts}}-v {{.Name}}:{{.Destination}} {{end}}' zookeeper",
    )

    const accepted = ['--accept', 'outage', '--accept', 'anonymous-volumes']
    const paused = await expectExit(operator, 20, restart('zk1', '--install-command', recreate(''), ...accepted))
    expect(paused).toContain('create its container with the earlier volumes')

    await onNode(site.lab, 'zk1', recreate(volumes.trim()))
    await ensemble.untilServing()
    await expectExit(operator, 0, ['run', 'resume'])
  },
)
