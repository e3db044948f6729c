// Units that systemd would stop with ZooKeeper, in a real shell with a simulated systemctl.
// @module-tag slow

import { expect, test } from 'vitest'
import { withVariables } from '../../../../src/base/shell/script.ts'
import { membersReadyCheck } from '../../../../src/operations/restore/zookeeper/members-ready-gate.ts'
import { gateContextOf } from '../../../utils/contexts.ts'
import { shellWith } from '../../operations/members/shell.ts'
import { fakeEnsemble } from './fake-ensemble.ts'

function checkWith(boundBy: string) {
  const { ctx, member } = fakeEnsemble()
  const sh = shellWith({
    systemctl: `case "$3 $4" in
      'BoundBy zookeeper.service') echo 'BoundBy=${boundBy}' ;;
      'Wants zookeeper.service') echo Wants=kafka.service.x.service exporter.service ;;
      'Requires zookeeper.service') echo Requires=agent.service system.slice ;;
      'ActiveState stopped.service') echo ActiveState=inactive ;;
      'ActiveState broken.service') echo ActiveState=failed ;;
      *) echo ActiveState=active ;;
    esac`,
  })
  member(2).answer = script => {
    if (!script.includes('BoundBy')) return undefined
    const { exit, said } = sh(withVariables(script, { unit: 'zookeeper.service' }))
    return { exit: exit ?? 1, stdout: said, stderr: '' }
  }
  const check = { type: 'members-ready', members: ['zk1', 'zk2'], room: 0 } as const
  return membersReadyCheck({ ...check, members: [...check.members] }, ctx, gateContextOf())
}

test('a member is not stopped while that would stop a bound unit for good', async () => {
  expect(await checkWith('exporter.service kafka.service')).toMatchObject({
    passed: false,
    observed: expect.stringMatching(/^zk2: kafka.service would stop with zookeeper.service.*BindsTo= to Requires=/),
  })
})

test.each(['', 'stopped.service broken.service', 'exporter.service agent.service'])(
  'bound units that are down, or that start with ZooKeeper, are no obstacle: %j',
  async boundBy => {
    expect(await checkWith(boundBy)).toMatchObject({ passed: true })
  },
)
