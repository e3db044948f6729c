// @module-tag extended
// Changes of members with a dead new server, a pause, and edits by hand.
import { describe, expect, test } from 'vitest'
import { installServer } from '../../lab/ensemble/install.ts'
import { home } from '../../lab/ensemble/layout.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { unless } from '../../utils/needs.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import { cutPowerDuring, openSceneForTest } from '../helpers/membership.ts'
import { untilTold } from '../helpers/run-story.ts'

const three = 'zk1 zk2 zk3'

describe('members change', { ...unless(labUnavailable({ s3: false })), timeout: 1_500_000 }, () => {
  test('the new server dies for good in the middle: backups go on, and it can be removed', async () => {
    const scene = await openSceneForTest(5, three, {})
    await cutPowerDuring(scene, 'node add @zk4', /^members-restart-3/, async () => 'zk4')

    expect(await scene.type(3, 'backup')).toMatch(/lacks files of zk4.*The backup is kept/)
    await scene.type(0, 'run abandon --reason test')
    expect(await scene.type(0, 'node remove zk4 --accept outage')).toContain('if it comes back')

    await scene.expectMembers(three)
    expect(await scene.type(0, 'node add @zk5 --plan')).toContain('+ server.5=')
  })

  test('with leading zeros in their ids, while a backup is taken during a pause', async () => {
    const scene = await openSceneForTest(4, three, {})
    for (const name of three.split(' ')) await onNode(scene.lab, name, `sed -i 's/^server\\./&0/' ${home}/conf/zoo.cfg`)
    const typed = scene.drive('node add @zk4')
    await untilTold(typed, 'step-finished', ({ part }) => /^members-restart-3/.test(part), 600)
    typed.kill('SIGINT')
    await typed.ended

    await scene.type(0, 'backup')
    await scene.type(0, 'run resume')

    await scene.expectMembers(`${three} zk4`)
  })

  test('by edits of the operator, if they are safe', async () => {
    const scene = await openSceneForTest(4, three, {})
    const { lab, ensemble } = scene
    const edit = (names: string, expression: string) =>
      Promise.all(names.split(' ').map(name => onNode(lab, name, `sed -i '${expression}' ${home}/conf/zoo.cfg`)))

    await edit(three, '$a server.4=zk4:2888:3888\\nserver.5=zk5:2888:3888')
    expect(await scene.type(10, 'node restart --members')).toMatch(/two quorums: \+ server.4.*one voter at a time/)
    await edit(three, '/server.5/d')
    expect(await scene.type(10, 'node restart --members')).toContain('ZooKeeper does not serve there')
    await installServer(ensemble.layout, lab.node('zk4'), ensemble.hosts)
    await ensemble.start(['zk4'])
    await ensemble.untilServing()
    expect(await scene.type(0, 'node restart --members --plan')).toMatch(/\+ server.4=zk4.*Warning: 4 voters/)
    await scene.type(0, 'node restart --members')
    await scene.expectMembers(`${three} zk4`)

    await edit('zk2 zk3 zk4', '/server.1/d')
    await scene.type(0, 'node restart --members --accept connected-clients')
    expect(await scene.expectMembers('zk2 zk3 zk4')).toMatchObject({ expiredSessions: 0 })
  })
})
