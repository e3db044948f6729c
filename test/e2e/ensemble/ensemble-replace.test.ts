// The change of members that CI tells: a bare machine takes the place of the leader, while a client counts.
import { expect, onTestFinished, test } from 'vitest'
import { labUnavailable } from '../../lab/lab.ts'
import { newestRelease } from '../../lab/zookeeper-releases.ts'
import { unless } from '../../utils/needs.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { openMembershipScene, superUserSetting } from '../helpers/membership.ts'

test(
  'the leader is replaced without a lost write, no key is copied, and the old server cannot start',
  unless(labUnavailable({ s3: false })),
  async () => {
    const scene = await openMembershipScene(
      4,
      'zk1 zk2 zk3',
      {
        version: newestRelease,
        dynamic: true,
        settings: [superUserSetting, 'forceSync=no'],
      },
      { hasTrials: true },
    )
    onTestFinished(() => scene.close())
    const { lab, first } = scene
    for (const name of first.names) await onNode(lab, name, 'cd /opt/zookeeper; touch lib/own.jks conf/passwords')
    const leftovers =
      'mkdir -p /var/lib/zookeeper/version-2; cd /var/lib/zookeeper; echo 1 >myid; echo old >version-2/snapshot.0'
    await onNode(lab, 'zk4', `id zookeeper || useradd -r zookeeper; ${leftovers}; chown -R zookeeper: .`)
    const leader = await scene.findLeader('zk1 zk2 zk3')

    await scene.type(0, `node replace ${leader} --with @zk4 --accept connected-clients`)

    const members = scene.ensemble.names.filter(name => name !== leader)
    expect(await scene.expectMembers(members.join(' '))).toMatchObject({ expiredSessions: 0 })
    expect(await onNode(lab, 'zk4', 'systemctl is-enabled zookeeper; ls -R /opt/zookeeper')).not.toMatch(
      /disabled|jks|passwords/,
    )
    expect(await onNode(lab, 'zk4', 'cat /var/lib/zookeeper/*.removed')).toMatch(/^1\nold/)
    expect(await onNode(lab, leader, 'systemctl is-enabled zookeeper || ls /var/lib/zookeeper')).toMatch(
      /^disabled\nmyid.removed\nversion-2/,
    )
    expect(await scene.type(10, `node add @${leader}`)).toContain('it has ZooKeeper data')
  },
)
