// A fake cluster with a real ZooKeeper: enough to take the lock of a run, drive it and be killed meanwhile.
import { connect } from 'node:net'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import type { DcosPlan } from '../../../../src/plan/dcos-plan.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

/** What a master answers that has no lock on its disk. */
const noLock = { exit: 0, stdout: 'token=0\nend=look\n', stderr: '' }

/** `port`: where the ZooKeeper of its only master listens on this machine. */
export function worldAt(port: number, sessionTimeout = '4s'): ClusterContext {
  const { ctx, node } = fakeContext({ masters: 1, agents: 0, file: { zookeeper: { sessionTimeout } } })
  const host = {
    ...node('m1').host,
    run: async () => noLock,
    async connect() {
      const socket = connect(port, '127.0.0.1')
      await new Promise((resolve, reject) => socket.once('connect', resolve).once('error', reject))
      return socket
    },
  }
  return { ...ctx, hosts: { host: async () => host, close: async () => {} } }
}

/** A run that has nothing to do: what matters here is what stands around its steps. */
export const planFor = ({ file }: ClusterContext, how: Pick<DcosPlan, 'lock' | 'onFailure'>): DcosPlan => ({
  format: 1,
  runbook: how.onFailure === 'pause' ? 'upgrade' : 'backup',
  cluster: file.cluster,
  title: 'Do nothing',
  notes: [],
  accepted: [],
  stages: [],
  ...how,
})
