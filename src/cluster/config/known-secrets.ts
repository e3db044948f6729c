// Lists the secrets that dcosctl itself uses, so that they can be redacted from logs.
import type { ClusterFile } from './schema.ts'
import { readSecret } from './secret-source.ts'
import { listZookeeperSecretSources } from './zookeeper-secrets.ts'

/** The length of the shortest secret that is redacted. Shorter values would match ordinary text. */
const minSecretLength = 6

/** Returns the forms that a value can take in a log: plain, JSON-escaped and URL-encoded. */
const listEncodings = (secretText: string): readonly string[] => [
  secretText,
  JSON.stringify(secretText).slice(1, -1),
  encodeURIComponent(secretText),
]

/**
 * Returns the secrets in all their encodings.
 * @throws DcosctlError USAGE if a secret can't be read, because it could then stay in a log
 */
export async function listKnownSecrets(
  { ssh, zookeeper }: ClusterFile,
  environment: NodeJS.ProcessEnv,
  skipsUnreadable = false,
): Promise<readonly string[]> {
  const pending = [
    ...(ssh.sudoPassword ? [readSecret('The sudo password', ssh.sudoPassword, environment)] : []),
    ...listZookeeperSecretSources(zookeeper).map(([key, secretSource]) => readSecret(key, secretSource, environment)),
  ]
  const secrets = (await Promise.all(pending.map(each => (skipsUnreadable ? each.catch(() => []) : each)))).flat()
  const { AWS_SECRET_ACCESS_KEY: awsSecretKey = '', AWS_SESSION_TOKEN: awsSessionToken = '' } = environment
  const secretTexts = [...secrets.map(secret => secret.reveal()), awsSecretKey, awsSessionToken]
  // ZooKeeper credentials are `user:password`, so also redact the password alone.
  const secretVariants = secretTexts.flatMap(secretText => [secretText, secretText.slice(secretText.indexOf(':') + 1)])
  return [...new Set(secretVariants.flatMap(listEncodings))].filter(({ length }) => length >= minSecretLength)
}

/** For a page, which must work also where a secret is not at hand. */
export const listReadableSecrets = (file: ClusterFile, environment: NodeJS.ProcessEnv): Promise<readonly string[]> =>
  listKnownSecrets(file, environment, true)
