// @module-tag extended
// @module-tag long
// Restores of ZooKeeper in real Docker and Podman, on Debian 13. No restart policy may start a member in the middle of one.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import type { Ensemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { servedTree, startLoad, writeTo } from '../../lab/load/load.ts'
import type { Tree } from '../../lab/load/record.ts'
import { enqueue } from '../../lab/load/writer.ts'
import { unless } from '../../utils/needs.ts'
import { startMixedContainers } from '../helpers/container-site.ts'
import { expectServed, openSite, restoreAll, type Site, succeeds, takeBackup } from '../helpers/ensemble-site.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import type { Operator } from '../helpers/operator.ts'
import { drive } from '../helpers/run-story.ts'

const event = (name: string, part: string) => new RegExp(`"event":"${name}".*"part":"${part}"`)
const resume = ['run', 'resume']

describe('members in containers', unless(labUnavailable({ s3: false })), () => {
  let site: Site
  let ensemble: Ensemble
  let operator: Operator
  let backedUp: Tree

  beforeAll(async () => {
    site = await openSite(3, { docker: true, system: 'debian-13' })
    ensemble = await startMixedContainers(site, '3.9.5', { byAddress: true })
    await onNode(site.lab, 'zk1', 'docker update --restart always zookeeper')
    operator = await site.operatorFor('zk1')
    const load = await startLoad(ensemble)
    backedUp = await load.treeAt((await takeBackup(operator)).zxid)
    await load.stop()
  })
  afterAll(() => site?.close())

  async function change(): Promise<Tree> {
    await writeTo(ensemble, enqueue('after the backup'))
    return servedTree(ensemble)
  }

  async function killAt(mark: RegExp, args: readonly string[]): Promise<void> {
    const typed = drive(operator, args)
    await until(`the restore prints ${mark}`, 180, () => mark.test(typed.output) || /^Error/m.test(typed.output), 1)
    typed.kill('SIGKILL')
    expect((await typed.ended).exit, typed.output).toBe(137)
    expect(typed.output).toMatch(mark)
  }

  const inspectZk1 = async () =>
    (
      await onNode(
        site.lab,
        'zk1',
        "docker inspect -f '{{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' zookeeper",
      )
    ).trim()

  test('a restore that is killed at each step resumes', async () => {
    await change()
    await killAt(event('step-started', 'lay/image'), restoreAll('latest'))
    for (const step of ['swap/stop', 'swap/data']) await killAt(event('step-started', step), resume)
    await succeeds(operator, ...resume)
    await expectServed(ensemble, backedUp)

    for (const mark of [/switched on/, event('step-started', 'swap/start')]) {
      await change()
      await killAt(mark, restoreAll('latest'))
      await succeeds(operator, ...resume)
      await expectServed(ensemble, backedUp)
    }
    expect(await inspectZk1()).toBe('running always')
  })

  test('a restart of Docker starts no member in a swap; the timer and a boot do, with the old data', async () => {
    const before = await change()
    await killAt(event('step-started', 'swap/data'), restoreAll('latest'))

    await onNode(site.lab, 'zk1', 'systemctl restart docker')
    expect(await inspectZk1()).toBe('exited no')

    await onNode(site.lab, 'zk1', "systemctl start $(systemctl list-timers --all | awk '/dcosctl/ { print $NF }')")
    await Promise.all(['zk2', 'zk3'].map(name => site.lab.node(name).reboot()))
    await ensemble.untilServing()
    await expectServed(ensemble, before)
    expect(await inspectZk1()).toBe('running always')
    await succeeds(operator, 'run', 'abandon', '--reason', 'a test')
  })

  test('a host that reboots in a swap starts its container with the policy that it had', async () => {
    await change()
    await killAt(event('step-started', 'swap/data'), restoreAll('latest'))

    await site.lab.node('zk1').reboot()
    await until('the container runs', 60, async () => (await inspectZk1()) === 'running always')
    await succeeds(operator, ...resume)

    await expectServed(ensemble, backedUp)
  })

  test('a member is rebuilt from the others', async () => {
    const tree = await change()

    await succeeds(operator, 'restore', '--only', 'zookeeper', '--node', 'zk1', '--confirm', 'lab')

    await expectServed(ensemble, tree)
  })
})
