// @module-tag extended
// @module-tag rounds
// @module-tag long
// Whole restores of an ensemble that go wrong: dcosctl is killed, the servers are down, a machine is another one.
import { readFileSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { until } from '../../lab/deadline.ts'
import { type Ensemble, startEnsemble } from '../../lab/ensemble/ensemble.ts'
import { home, mainClass } from '../../lab/ensemble/layout.ts'
import { labUnavailable } from '../../lab/lab.ts'
import { servedTree, startLoad, writeTo } from '../../lab/load/load.ts'
import type { Tree } from '../../lab/load/record.ts'
import { enqueue } from '../../lab/load/writer.ts'
import { unless } from '../../utils/needs.ts'
import { choosePartners } from '../../utils/sampling.ts'
import { expectServed, openSite, restoreAll, type Site, succeeds, takeBackup } from '../helpers/ensemble-site.ts'
import { onNode } from '../helpers/lab-cluster.ts'
import type { Operator } from '../helpers/operator.ts'
import { all, drive } from '../helpers/run-story.ts'

const event = (name: string, part: string) => new RegExp(`"event":"${name}".*"part":"${part}"`)
const swapSteps = ['swap/stop', 'swap/data', 'swap/start']
const momentsOfSwap = [
  ...swapSteps.map(part => ({ name: part, mark: event('step-started', part) })),
  { name: 'the end of the renames', mark: /switched on/ },
  { name: 'the checks afterwards', mark: event('step-finished', 'swap/start') },
]

const otherMachines = [
  { what: 'myid', files: '/var/lib/zookeeper/myid', from: '3', to: '2', reason: 'its myid is 2, not 3' },
  { what: 'members', files: '/opt/zookeeper/conf/zoo.cfg*', from: 'zk2', to: 'zk9', reason: '2=zk9' },
]

const setups = [
  {
    name: '3.9.5 with a unit',
    layout: { dynamic: true, dataLogDir: '/srv/txlog', settings: ['admin.enableServer=false'] },
  },
  { name: '3.4.14 without a unit', layout: { version: '3.4.14' as const, start: 'nohup' as const } },
]

describe.for(setups)('$name', unless(labUnavailable({ s3: false })), setup => {
  const { layout } = setup
  let site: Site
  let ensemble: Ensemble
  let operator: Operator
  let backedUp: Tree

  beforeAll(async () => {
    site = await openSite(3)
    ensemble = await startEnsemble(site.lab, ['zk1', 'zk2', 'zk3'], layout)
    operator = await site.operatorFor('zk1')
    const load = await startLoad(ensemble)
    backedUp = await load.treeAt((await takeBackup(operator)).zxid)
    await load.stop()
  })
  afterAll(() => site?.close())

  const hasNoUnit = layout.start === 'nohup'
  const unitSteps = hasNoUnit ? ['lay/unit-zk1', 'lay/unit-zk2', 'lay/unit-zk3'] : []
  const stagingSteps = ['lay/image', ...unitSteps]

  // A restore gives such servers a unit. Each test shall meet them without one.
  beforeEach(async () => {
    if (!hasNoUnit) return
    const forget =
      'systemctl stop "dcosctl-zookeeper-*"; rm -rf /etc/systemd/system/dcosctl-zookeeper-*; systemctl daemon-reload'
    await Promise.all(ensemble.names.map(name => onNode(site.lab, name, forget)))
    await ensemble.stop()
    await ensemble.start()
    await ensemble.untilServing()
  })

  /** Returns the tree, which now differs from the backup. */
  async function change(): Promise<Tree> {
    await writeTo(ensemble, enqueue('after the backup'))
    return servedTree(ensemble)
  }

  async function killRestoreAt(mark: RegExp, args = restoreAll('latest')): Promise<void> {
    const typed = drive(operator, args)
    await until(`the restore prints ${mark}`, 120, () => mark.test(typed.output) || /^Error/m.test(typed.output), 1)
    typed.kill('SIGKILL')
    expect((await typed.ended).exit, typed.output).toBe(137)
    expect(typed.output).toMatch(mark)
  }

  test('killed while all servers are stopped, and abandoned: all serve the old data', async () => {
    const before = await change()
    await killRestoreAt(event('step-started', 'swap/data'))

    await succeeds(operator, 'run', 'abandon', '--reason', 'the wrong backup')

    await ensemble.untilServing()
    await expectServed(ensemble, before)
  })

  async function expectResumeRestores(): Promise<void> {
    await succeeds(operator, 'run', 'resume')

    await expectServed(ensemble, backedUp)
    // No step was left out here.
    const started = all(await operator.journalOf(), 'step-started').map(({ part }) => part)
    expect(new Set(started)).toEqual(new Set([...stagingSteps, ...swapSteps]))
  }

  test('killed at its start and at each step before the swap, and resumed each time: all serve the backup', async () => {
    await change()
    await killRestoreAt(/"event":"run-started"/)
    for (const part of stagingSteps) await killRestoreAt(event('step-started', part), ['run', 'resume'])

    await expectResumeRestores()
  })

  test.for(choosePartners(setup, setups, momentsOfSwap))(
    'killed at $name, and resumed: all serve the backup',
    async ({ mark }) => {
      await change()
      await killRestoreAt(mark)

      await expectResumeRestores()
    },
  )

  test('it is restored while all servers are stopped, and one has lost its data', async () => {
    await change()
    await ensemble.stop()
    await onNode(site.lab, 'zk2', 'rm -rf /var/lib/zookeeper/version-2 /srv/txlog/version-2')
    if (hasNoUnit) {
      const start = `/usr/bin/java -cp '${home}/conf:${home}/lib/*' ${mainClass} ${home}/conf/zoo.cfg`
      const file = parse(readFileSync(operator.configPath, 'utf8'))
      writeFileSync(
        operator.configPath,
        stringify({ ...file, members: file.members.map((member: object) => ({ ...member, start })) }),
      )
    }

    await succeeds(operator, ...restoreAll('latest'))

    await expectServed(ensemble, backedUp)
  })

  test.for(choosePartners(setup, setups, otherMachines))(
    'a stopped machine with other $what is refused, and the rest keep their data',
    async ({ files, from, to, reason }) => {
      const before = await change()
      await ensemble.stop(['zk3'])
      await onNode(site.lab, 'zk3', `sed -i s/${from}/${to}/ ${files}`)

      const { exit, stderr } = await operator.dcosctl(restoreAll('latest'))

      await onNode(site.lab, 'zk3', `sed -i s/${to}/${from}/ ${files}`)
      await ensemble.start(['zk3'])
      await ensemble.untilServing()
      expect(stderr.replaceAll(/\s+/g, ' ')).toContain(reason)
      expect(exit).toBe(10)
      await expectServed(ensemble, before)
    },
  )
})
