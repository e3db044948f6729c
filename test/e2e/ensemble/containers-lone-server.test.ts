// @module-tag extended
// @module-tag long
// A single ZooKeeper in real Docker, with its data on no volume or on anonymous ones.
import { expect, onTestFinished, test } from 'vitest'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { openSite, takeBackup } from '../helpers/ensemble-site.ts'
import { restart } from '../helpers/ensemble-upgrades.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { expectExit } from '../helpers/maintenance.ts'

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
    const status = await expectExit(operator, 0, ['status'])
    expect(status).toContain('create its container with the earlier volumes')
    expect(status).not.toMatch(/node restart|owners in/)

    await onNode(site.lab, 'zk1', recreate(volumes.trim()))
    await ensemble.untilServing()
    await expectExit(operator, 0, ['run', 'resume'])
  },
)
