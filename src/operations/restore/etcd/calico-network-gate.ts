import { suggest } from '../../../base/text/suggestion.ts'
import { calicoDockerPluginUnit, calicoNetworkCreatedZnode } from '../../../cluster/dcos/calico.ts'
import { withZookeeperSession } from '../../../cluster/discovery/zookeeper/zookeeper-session.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import { failVerdict, passVerdict } from '../../../plan/verdict.ts'
import { findDockerNetwork } from './calico.ts'

export const calicoNetworkCheck: GateCheck<'calico-network'> = async ({ node }, ctx) => {
  const wantedText = "Docker's network calico in etcd"
  const networkStatus = await findDockerNetwork(ctx, node)
  if (networkStatus !== 'missing')
    return passVerdict(networkStatus === 'found' ? 'it is in etcd' : 'Calico is turned off', wantedText)
  const wasNetworkCreated = await withZookeeperSession(ctx, session => session.exists(calicoNetworkCreatedZnode))
  if (!wasNetworkCreated) return passVerdict('it never had one', wantedText)
  return failVerdict(
    'no agent has created it yet',
    wantedText,
    suggest`see why:  dcosctl node logs --agents --unit ${calicoDockerPluginUnit}`,
  )
}
