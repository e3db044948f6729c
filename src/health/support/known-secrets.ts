// The secrets that dcosctl itself uses, to take them out of logs.
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { readSecret } from '../../cluster/config/secret-source.ts'

/** Shorter ones stand in any text. */
const shortest = 6

/** As a log has it: plain, in JSON, or in an address. */
const asWritten = (value: string): readonly string[] => [
  value,
  JSON.stringify(value).slice(1, -1),
  encodeURIComponent(value),
]

/** @throws DcosctlError USAGE where one can't be read: then nobody could say that it is not in a log */
export async function knownSecrets(
  { ssh, zookeeper }: ClusterFile,
  environment: NodeJS.ProcessEnv,
): Promise<readonly string[]> {
  const read = await Promise.all(
    [
      ssh.sudoPassword ? [readSecret('The sudo password', ssh.sudoPassword, environment)] : [],
      zookeeper.auth ? [readSecret('The ZooKeeper credentials', zookeeper.auth, environment)] : [],
    ].flat(),
  )
  const { AWS_SECRET_ACCESS_KEY: key = '', AWS_SESSION_TOKEN: token = '' } = environment
  const values = [...read.map(secret => secret.reveal()), key, token]
  // ZooKeeper's are `user:password`.
  const all = values.flatMap(value => [value, value.slice(value.indexOf(':') + 1)])
  return [...new Set(all.flatMap(asWritten))].filter(({ length }) => length >= shortest)
}
