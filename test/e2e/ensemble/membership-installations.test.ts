// @module-tag extended
// Changes of members that are installed and started in other ways.
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { home } from '../../lab/ensemble/layout.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { membershipLayouts, openSceneForTest } from '../helpers/membership.ts'

const three = 'zk1 zk2 zk3'

describe('members change', { ...unless(labUnavailable({ s3: false })), timeout: 1_500_000 }, () => {
  test('in a dynamic file without the right to reconfig, with groups, an observer and a key store', async () => {
    const keyStore = `${home}/conf/keys`
    const scene = await openSceneForTest(5, `${three} zk4`, {
      ...{ archive: 'folder', owner: 'user', observers: ['zk4'] },
      settings: [
        'reconfigEnabled=true',
        'group.1=1',
        'group.2=2',
        'group.3=3',
        'weight.1=2',
        `ssl.keyStore.location=${keyStore}`,
      ],
    })

    expect(await scene.type(2, 'node add @zk5')).toContain('--group')
    expect(await scene.type(20, 'node add @zk5 --group 1')).toContain(`zookeeper can't read ${keyStore}`)
    await onNode(scene.lab, 'zk5', `touch ${keyStore}`)
    await scene.type(0, 'run resume')

    await scene.expectMembers(`${three} zk4 zk5`)
    const running = await onNode(scene.lab, 'zk2', 'zkcli config | sort')
    expect(running).toMatch(/group.1=1:5\n.*server.4=\S+observer.*weight.1=2/s)
  })

  test("with Debian's package, by the operator's command", async () => {
    const scene = await openSceneForTest(4, three, { version: 'debian' })
    cpSync(join(scene.lab.node('zk1').disk, home), join(scene.lab.node('zk4').disk, 'root/packages'), {
      recursive: true,
    })

    await scene.type(0, 'node add @zk4 --observer', '--install-command', 'dpkg --force-depends -i /root/packages/*.deb')

    await scene.expectMembers(`${three} zk4`)
    expect(await scene.ensemble.modeOf('zk4')).toBe('observer')
    expect(await onNode(scene.lab, 'zk4', 'cat "$(readlink /var/lib/zookeeper/myid)"')).toMatch(/^4\b/)
  })

  test('that were started by hand', async () => {
    const scene = await openSceneForTest(4, three, {
      ...membershipLayouts['3.9 dynamic'],
      archive: 'link',
      start: 'zkServer.sh',
    })
    await scene.type(0, 'node replace zk1 --with @zk4 --accept connected-clients')
    await scene.expectMembers('zk2 zk3 zk4')
    expect(await scene.ensemble.modeOf('zk1')).toBeUndefined()
  })
})
