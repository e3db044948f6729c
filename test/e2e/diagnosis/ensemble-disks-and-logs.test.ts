// @module-tag extended
// An operator who types what `status` prints, on ensembles whose disks are full or whose servers log to files.
import { describe, expect, onTestFinished, test } from 'vitest'
import { until } from '../../lab/deadline.ts'
import { startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { openSite } from '../helpers/ensemble-site.ts'
import { onNode } from '../helpers/lab-cluster.ts'

async function open(hostCount: number) {
  const site = await openSite(hostCount)
  onTestFinished(() => site.close())

  async function logIn() {
    const operator = await site.operatorFor('zk1')
    return async (command: string) => {
      const { exit, stdout, stderr } = await operator.dcosctl(command.split(' '), { timeout: 240 })
      return { exit, text: `${stdout}${stderr}`.replaceAll(/\s+/g, ' ') }
    }
  }
  return { lab: site.lab, logIn }
}

describe('an ensemble', unless(labUnavailable()), () => {
  test('whose disks have no free byte gets its quorum back with `disk --prune`', async () => {
    const names = ['zk1', 'zk2', 'zk3']
    const { lab, logIn } = await open(3)
    const onAll = (script: string) => Promise.all(names.map(name => onNode(lab, name, script)))
    await onAll('mkdir -p /srv/zk && mount -t tmpfs -o size=40m,mode=755 data /srv/zk')
    const settings = ['snapCount=2', 'preAllocSize=64']
    await startEnsemble(lab, names, { dataDir: '/srv/zk/data', dataLogDir: '/srv/zk/log', settings })
    const type = await logIn()
    // Each backup writes its lock, and so adds snapshots.
    for (let count = 0; count < 4; count++) expect(await type('backup')).toMatchObject({ exit: 0 })

    await onAll('systemctl stop zookeeper; cat /dev/zero >/srv/zk/rest 2>/dev/null; :')
    for (const name of names) await lab.fault('disk-full', name, 'on')
    expect((await type('status')).text).toContain('dcosctl disk zk1 zk2 zk3 --prune')

    expect(await type('disk zk1 zk2 zk3 --prune --confirm lab')).toMatchObject({ exit: 0 })

    expect((await onAll('ls /srv/zk/data/version-2 | grep -c snapshot')).map(Number)).toEqual([3, 3, 3])
    await onAll('systemctl start zookeeper')
    await until('there is a quorum', 90, async () => (await type('check zookeeper-quorum')).exit === 0)
  })

  test('that logs to a .out file has its failure explained, also while each start empties the file', async () => {
    const { lab, logIn } = await open(1)
    await startEnsemble(lab, ['zk1'], { archive: 'link', start: 'forking' })
    const type = await logIn()

    await onNode(lab, 'zk1', 'echo JVMFLAGS=-XX:+Nonsense >>/opt/zookeeper/conf/java.env')
    await onNode(lab, 'zk1', 'systemctl restart zookeeper 2>/dev/null; :')

    expect((await type('status')).text).toMatch(/^ZooKeeper on zk1 .*"Unrecognized VM option 'Nonsense'"/)
    await onNode(lab, 'zk1', 'systemctl stop zookeeper')
    expect((await type('node logs zk1')).text).toContain('/var/log/zookeeper/zookeeper-')
  })
})
