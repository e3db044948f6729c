// `node add`, `remove` and `replace` on real servers, while a client counts its writes.
// Each test goes on where the one before it ended, so static and dynamic layouts each have a file of their own.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { LayoutOptions } from '../../lab/ensemble/layout.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { servedChildren, writeTo } from '../../lab/load/load.ts'
import { create, remove } from '../../lab/load/writer.ts'
import { unless } from '../../utils/needs.ts'
import { chooseOne, isInShare } from '../../utils/sampling.ts'
import { onNode } from './lab-cluster.ts'
import { type Disturbance, type MembershipScene, openMembershipScene, superUserSetting } from './membership.ts'

const options = { ...unless(labUnavailable({ s3: false })), timeout: 1_500_000 }
const wipe = 'systemctl stop zookeeper; rm -r /var/lib/zookeeper'

const layouts = {
  '3.4 static': { version: '3.4.14' },
  '3.9 static': { version: '3.9.5', archive: 'link' },
  '3.9 dynamic': {
    version: '3.9.5',
    archive: 'folder',
    owner: 'user',
    settings: ['reconfigEnabled=true', superUserSetting],
  },
} satisfies Record<string, LayoutOptions>

type LayoutTitle = keyof typeof layouts

/** Tells the story with one layout and one disturbance. The endurance tests tell it with all, and undisturbed too. */
export function describeMembershipStory(titles: readonly LayoutTitle[], disturbances: readonly Disturbance[]): void {
  const stories = titles.flatMap(title => disturbances.map(disturbance => ({ title, disturbance })))
  for (const { title, disturbance } of chooseOne(stories)) describeStory(title, disturbance)
  for (const title of titles) describeStory(title, 'undisturbed')
}

function describeStory(title: LayoutTitle, disturbance: Disturbance): void {
  const usesReconfig = title.endsWith('dynamic')
  const tags = disturbance === 'undisturbed' ? ['endurance'] : []
  describe(`${title}, ${disturbance}`, { ...options, tags }, () => {
    let scene: MembershipScene
    let members: string[]
    let changeCount = 0
    /** Disturbs every third change: one of the three that add or remove, and one of the three that replace. */
    const change = async (line: string) => {
      const isDisturbed = isInShare(changeCount++, 3)
      await scene.type(0, `${line} --plan`)
      return scene.change(line, isDisturbed ? disturbance : 'undisturbed')
    }
    beforeAll(async () => {
      scene = await openMembershipScene(6, 'zk1', layouts[title])
      await writeTo(scene.first, create('/shop'), create('/shop/before'))
    })
    afterAll(() => scene?.close())

    test('from 1 to 3, with an outage', async () => {
      expect(await scene.type(10, 'node add @zk2 @zk3')).toContain('--accept outage')
      await change('node add @zk2 @zk3 --accept outage')
      await scene.expectMembers('zk1 zk2 zk3')
    })

    test('from 3 to 5', async () => {
      const poweredOff = await change('node add @zk4 @zk5')
      const { expiredSessions, stopped } = await scene.expectMembers('zk1 zk2 zk3 zk4 zk5')
      expect(expiredSessions).toBe(0)
      if (poweredOff.length === 0) expect(stopped.includes('zk1')).toBe(!usesReconfig)
    })

    test('from 5 to 3; a removed server keeps its data, and cannot start', async () => {
      await change('node remove zk1 zk5 --accept connected-clients')
      expect(await scene.expectMembers('zk2 zk3 zk4')).toMatchObject({ expiredSessions: 0 })
      const look = 'systemctl is-enabled zookeeper; systemctl is-active zookeeper; ls /var/lib/zookeeper'
      expect(await onNode(scene.lab, 'zk1', `set +e; ${look}`)).toMatch(/^disabled\ninactive\nmyid.removed\nversion-2/)
      expect(await scene.type(10, 'node add @zk1')).toContain('it has ZooKeeper data')
    })

    test('the leader is replaced', async () => {
      const leader = await scene.findLeader('zk2 zk3 zk4')
      members = ['zk2', 'zk3', 'zk4', 'zk6'].filter(name => name !== leader)
      await change(`node replace ${leader} --with @zk6 --accept connected-clients`)
      expect(await scene.expectMembers(members.join(' '))).toMatchObject({ expiredSessions: 0 })
    })

    test('a dead member is replaced at its address, and no other one stops', async () => {
      await onNode(
        scene.lab,
        'zk6',
        `${wipe} /opt/*zookeeper* /etc/systemd/system/zookeeper.service; systemctl daemon-reload`,
      )
      await scene.ensemble.untilServing(members.slice(0, 2))
      const poweredOff = await change('node replace zk6')
      const { stopped } = await scene.expectMembers(members.join(' '))
      expect(new Set(stopped)).toEqual(new Set(['zk6', ...poweredOff]))
    })

    test('a dead member is replaced by another host', async () => {
      const [dead = '', ...survivors] = members
      await Promise.all([scene.lab.node(dead).powerCut(), onNode(scene.lab, 'zk1', wipe)])
      await scene.findLeader(survivors.join(' '))
      await scene.ensemble.untilServing(survivors)
      const line = `node replace ${dead} --with @zk1`
      if (!usesReconfig) expect(await scene.type(10, line)).toMatch(/at the old address.*--accept outage/)
      await change(usesReconfig ? line : `${line} --accept outage`)
      await scene.expectMembers(['zk1', ...survivors].join(' '))
    })

    test('a backup of the single server still restores', async () => {
      const [, ...survivors] = members
      await writeTo(scene.first, remove('/shop/before'), create('/shop/later'))
      const restore = `restore ${scene.operator.runs()[0]} --only zookeeper --confirm`
      const [confirmation] = /lab@zk\d/.exec(await scene.type(10, `${restore} lab`)) ?? []
      await scene.type(0, `${restore} ${confirmation}`)
      await scene.type(0, 'check zookeeper-quorum')
      for (const name of ['zk1', ...survivors])
        expect(await servedChildren(scene.ensemble, name, '/shop')).toEqual(['/shop/before'])
    })
  })
}
