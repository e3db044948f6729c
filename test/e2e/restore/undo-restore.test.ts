// @module-tag extended
// @module-tag rounds
// `run rollback` brings back what a whole restore has replaced.
import { expect, onTestFinished, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { servedTree, startLoad, writeTo } from '../../lab/load/load.ts'
import { enqueue } from '../../lab/load/writer.ts'
import { unless } from '../../utils/needs.ts'
import { chooseOne } from '../../utils/sampling.ts'
import { expectServed, openSite, restoreAll, succeeds, takeBackup } from '../helpers/ensemble-site.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import type { Operator } from '../helpers/operator.ts'
import { drive } from '../helpers/run-story.ts'

const options = unless(labUnavailable({ s3: false }))
const undoLastRun = (operator: Operator) => ['run', 'rollback', operator.runs().at(-1) ?? '', '--confirm', 'lab']

test.for(chooseOne([{ version: '3.4.14', dataLogDir: '/srv/logs' }, { version: '3.9.5' }] as const))(
  'the tree from before comes back on $version, also after a kill, and goes again',
  options,
  async layout => {
    const site = await openSite(3)
    onTestFinished(() => site.close())
    const ensemble = await startEnsemble(site.lab, ['zk1', 'zk2', 'zk3'], layout)
    const operator = await site.operatorFor('zk1')
    const load = await startLoad(ensemble)
    const backedUp = await load.treeAt((await takeBackup(operator)).zxid)
    await load.stop()
    await writeTo(ensemble, enqueue('after the backup'))
    const before = await servedTree(ensemble)
    await succeeds(operator, ...restoreAll('latest'))
    await expectServed(ensemble, backedUp)

    const typed = drive(operator, undoLastRun(operator))
    await until('it copies', 120, () => /"step-started".*"lay\/image"|^Error/m.test(typed.output), 1)
    typed.kill('SIGKILL')
    expect((await typed.ended).exit, typed.output).toBe(137)
    await succeeds(operator, 'run', 'resume')

    await expectServed(ensemble, before)
    await succeeds(operator, ...undoLastRun(operator))
    await expectServed(ensemble, backedUp)
  },
)

test("a container's root server is restored, and that is undone, as the owner of its volume", options, async () => {
  const site = await openSite(1, { docker: true })
  onTestFinished(() => site.close())
  const ensemble = await startEnsemble(site.lab, ['zk1'], { version: '3.8.6', start: 'docker', image: 'confluent' })
  const onZk1 = async (script: string) => (await onNode(site.lab, 'zk1', script)).trim()
  const data = '/var/lib/docker/volumes/as-root/_data'
  await onZk1(`image=$(docker inspect -f '{{.Config.Image}}' zookeeper); docker rm -f zookeeper
    docker volume create as-root
    docker run -d --name zookeeper --user root --restart always -p 2181:2181 -e ZOOKEEPER_CLIENT_PORT=2181 \\
      -v as-root:/var/lib/zookeeper/data -v as-root-log:/var/lib/zookeeper/log $image
    chown 4711:4711 ${data} ${data.replace('as-root', 'as-root-log')}`)
  await ensemble.untilServing()
  const operator = await site.operatorFor('zk1')
  const load = await startLoad(ensemble)
  const backedUp = await load.treeAt((await takeBackup(operator)).zxid)
  await load.stop()
  await writeTo(ensemble, enqueue('after the backup'))
  const before = await servedTree(ensemble)
  expect(await onZk1(`stat -c %u ${data}/version-2`)).toBe('0')

  await succeeds(operator, ...restoreAll('latest'))

  await expectServed(ensemble, backedUp)
  expect(await onZk1(`stat -c %u ${data}/version-2`)).toBe('4711')
  await succeeds(operator, ...undoLastRun(operator))
  await expectServed(ensemble, before)
  expect(await onZk1("docker inspect -f '{{.HostConfig.RestartPolicy.Name}}' zookeeper")).toBe('always')
})
