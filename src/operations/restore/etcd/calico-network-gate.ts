import { suggest } from '../../../base/text/suggestion.ts'
import { calicoDockerPluginUnit, calicoNetworkCreatedZnode } from '../../../cluster/dcos/calico.ts'
import { withZookeeperSession } from '../../../cluster/discovery/zookeeper-session.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { findDockerNetwork } from './calico.ts'

export const calicoNetworkCheck: GateCheck<'calico-network'> = async ({ node }, ctx) => {
  const wantedText = "Docker's network calico in etcd"
  const networkStatus = await findDockerNetwork(ctx, node)
  if (networkStatus !== 'missing')
    return { well: true, saw: networkStatus === 'found' ? 'it is in etcd' : 'Calico is turned off', wanted: wantedText }
  const wasNetworkCreated = await withZookeeperSession(ctx, session => session.exists(calicoNetworkCreatedZnode))
  if (!wasNetworkCreated) return { well: true, saw: 'it never had one', wanted: wantedText }
  return {
    well: false,
    saw: 'no agent has created it yet',
    wanted: wantedText,
    remedy: suggest`see why:  dcosctl node logs --agents --unit ${calicoDockerPluginUnit}`,
  }
}
