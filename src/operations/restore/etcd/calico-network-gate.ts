import { suggest } from '../../../base/text/suggestion.ts'
import { calicoDockerPluginUnit, calicoNetworkCreatedZnode } from '../../../cluster/dcos/calico.ts'
import { withZookeeperSession } from '../../../cluster/discovery/zookeeper/zookeeper-session.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { findDockerNetwork } from './calico.ts'

export const calicoNetworkCheck: GateCheck<'calico-network'> = async ({ node }, ctx) => {
  const wantedText = "Docker's network calico in etcd"
  const networkStatus = await findDockerNetwork(ctx, node)
  if (networkStatus !== 'missing')
    return {
      passed: true,
      observed: networkStatus === 'found' ? 'it is in etcd' : 'Calico is turned off',
      expected: wantedText,
    }
  const wasNetworkCreated = await withZookeeperSession(ctx, session => session.exists(calicoNetworkCreatedZnode))
  if (!wasNetworkCreated) return { passed: true, observed: 'it never had one', expected: wantedText }
  return {
    passed: false,
    observed: 'no agent has created it yet',
    expected: wantedText,
    suggestion: suggest`see why:  dcosctl node logs --agents --unit ${calicoDockerPluginUnit}`,
  }
}
