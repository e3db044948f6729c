// @module-tag extended
// @module-tag long
// ZooKeeper in real Docker and Podman: a restart, an upgrade and a reboot of all members.
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { composeFile, createScript } from '../../lab/containers/members.ts'
import { startCounter } from '../../lab/counter/counter.ts'
import type { Ensemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { loadRelease, startMixedContainers } from '../helpers/container-site.ts'
import { openSite, type Site } from '../helpers/ensemble-site.ts'
import { confirm, expectRounds, restart, steadySeconds } from '../helpers/ensemble-upgrades.ts'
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
})
