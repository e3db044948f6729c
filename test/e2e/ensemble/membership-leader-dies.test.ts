// @module-tag extended
// @module-tag rounds
// Changes of members during which the leader loses its power.
import { describe, test } from 'vitest'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { chooseShare } from '../../utils/sampling.ts'
import { cutPowerDuring, membershipLayouts, openSceneForTest } from '../helpers/membership.ts'

const three = 'zk1 zk2 zk3'

const layouts = (
  [
    ['3.4 static', /^members-restart-4/],
    ['3.9 static', /^members-restart-3/],
    ['3.9 dynamic', /file-zk4/],
  ] as const
).map(([title, middle]) => ({ title, layout: membershipLayouts[title], middle }))

describe('members change', { ...unless(labUnavailable({ s3: false })), timeout: 1_500_000 }, () => {
  test.for(chooseShare(layouts, layouts.length))(
    '$title: the leader loses its power in the middle, and returns',
    async ({ layout, middle }) => {
      const scene = await openSceneForTest(4, three, layout)
      const line = 'node replace zk1 --with @zk4 --accept connected-clients'
      const victim = await cutPowerDuring(scene, line, middle, () => scene.findLeader(three))

      await scene.bootAndResume(victim)

      await scene.expectMembers('zk2 zk3 zk4')
    },
  )

  test('the leader dies for good between two lists: the others get their quorum back, and it can be removed', async () => {
    const scene = await openSceneForTest(4, three, {})
    const victim = await cutPowerDuring(scene, 'node add @zk4', /^members-restart-3/, () => scene.findLeader(three))
    const survivors = scene.ensemble.names.filter(name => name !== victim)

    await scene.ensemble.untilServing(survivors)
    await scene.type(0, 'run abandon --reason test')
    await scene.type(0, `node remove ${victim} --accept outage`)

    await scene.expectMembers(survivors.join(' '))
  })
})
