// What a command says that failed while an upgrade restarts masters.
import { expect, test } from 'vitest'
import { DcosctlError } from '../../../../src/base/errors.ts'
import { PortClosedError } from '../../../../src/clients/ssh/errors.ts'
import { toUserFacingError } from '../../../../src/cluster/context/operator-error.ts'
import { discoverCluster } from '../../../../src/cluster/discovery/discover.ts'
import { explainOutageByActiveRun } from '../../../../src/cluster/lock/explain-outage.ts'
import { ClusterBusyError } from '../../../../src/cluster/lock/zookeeper/errors.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

const upgrading = async () => {
  throw new ClusterBusyError({
    format: 1,
    run: '2026-11-27T014500Z-046a',
    runbook: 'upgrade',
    cluster: 'aa11bb22-0000-4000-8000-00000000cafe',
    who: { user: 'ana', host: 'desk', pid: 1 },
    since: '2026-11-27T01:45:00.000Z',
    state: 'running',
    token: 1,
  })
}
const nobody = async () => undefined

const closed = new PortClosedError('m2', { what: 'nothing listens on 10.0.0.12:5050 of m2' })

test('names the upgrade that restarts the master, and says when to try again', async () => {
  const { ctx } = fakeContext()

  expect(await explainOutageByActiveRun(ctx, closed, upgrading)).toMatchObject({
    code: 'REFUSED',
    message: expect.stringMatching(/5050 of m2\. .*run 2026-11-27T014500Z-046a \(upgrade\) by ana@desk/),
    next: ['try again when that run is paused or has ended', 'see how far it is:  dcosctl status'],
  })
})

test.each([
  ['no run is active', closed, nobody],
  ['the failure is of another kind', new DcosctlError('USAGE', { what: 'no such flag' }), upgrading],
] as const)('is the failure alone where %s', async (_why, error, atWork) => {
  expect(await explainOutageByActiveRun(fakeContext().ctx, error, atWork)).toBe(error)
})

test.each([
  ['not-serving', 'ZooKeeper on m2 has no quorum', 'see why:  dcosctl check zookeeper-quorum'],
  [
    'silent',
    "ZooKeeper on m2 can't be asked: it closes connections without an answer, as it does at maxClientCnxns",
    'see which program holds the connections, and restart that:  dcosctl node exec m2 --sudo -- ss -tnp dport = :2181',
  ],
] as const)('a ZooKeeper server that is %s is no internal error', async (how, message, next) => {
  const fake = fakeContext()
  fake.node('m2').zookeeper = how

  const error = await discoverCluster(fake.ctx).catch(toUserFacingError)

  expect(error).toMatchObject({ code: 'REFUSED', message, next: [next] })
})

test('an error of a node always comes with a next step', () => {
  expect(toUserFacingError(closed)).toMatchObject({
    message: closed.message,
    next: ['see what is wrong:  dcosctl check'],
  })
})
