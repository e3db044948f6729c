// The logins and secrets under the cluster file's `zookeeper` key.
import type { ClusterFile, SecretSource } from './schema.ts'

/** True if sessions certainly have a user, whom an ACL can name. A server may ignore a client certificate. */
export const hasZookeeperUser = ({ auth, sasl }: ClusterFile['zookeeper']): boolean => (auth ?? sasl) !== undefined

/** Returns the source of each secret that is set, with its key. */
export function listZookeeperSecretSources({
  auth,
  sasl,
  tls,
}: Pick<ClusterFile['zookeeper'], 'auth' | 'sasl' | 'tls'>): readonly (readonly [key: string, source: SecretSource])[] {
  const sourceBySetting = {
    'zookeeper.auth': auth,
    'zookeeper.sasl.password': sasl?.password,
    'zookeeper.tls.caPassword': tls?.caPassword,
    'zookeeper.tls.keyPassword': tls?.keyPassword,
  }
  return Object.entries(sourceBySetting).flatMap(([settingName, source]) => (source ? [[settingName, source]] : []))
}
