// Turns the flags for a secured ZooKeeper into the `zookeeper` key of the cluster file.

import { resolve } from 'node:path'
import { usageError } from '../../base/errors.ts'
import { type ClusterFile, clusterFileSchema } from '../../cluster/config/schema.ts'
import { readSecret } from '../../cluster/config/secret-source.ts'
import { listZookeeperSecretSources } from '../../cluster/config/zookeeper-secrets.ts'
import { loadZookeeperTlsContext } from '../../cluster/config/zookeeper-tls.ts'
import { assertNoLeadingTilde } from './paths.ts'

type TextFlag =
  | 'tls-ca'
  | 'tls-ca-password-file'
  | 'tls-cert'
  | 'tls-key'
  | 'tls-key-password-file'
  | 'tls-server-name'
  | 'sasl-user'
  | 'sasl-password-file'
  | 'digest-file'

export type ZookeeperSecurityFlags = { readonly [flag in TextFlag]?: string | undefined } & { readonly tls?: boolean }
export type ZookeeperSecuritySettings = Pick<ClusterFile['zookeeper'], 'auth' | 'sasl' | 'tls'>

const requiredFlags: readonly (readonly [flag: TextFlag, needs: TextFlag])[] = [
  ['tls-ca-password-file', 'tls-ca'],
  ['tls-key', 'tls-cert'],
  ['tls-key-password-file', 'tls-cert'],
  ['sasl-user', 'sasl-password-file'],
  ['sasl-password-file', 'sasl-user'],
]

/**
 * Returns the value of the `zookeeper` key, ready for YAML, or undefined without such flags. It has absolute paths and
 * no secret. Every file is read once, to check it.
 * @throws DcosctlError USAGE
 */
export async function parseZookeeperSecurityFlags(
  flags: ZookeeperSecurityFlags,
): Promise<ZookeeperSecuritySettings | undefined> {
  for (const [usedFlag, needs] of requiredFlags)
    if (flags[usedFlag] !== undefined && flags[needs] === undefined) throw usageError(`--${usedFlag} needs --${needs}.`)
  const resolveFlagPath = (flagName: TextFlag) => {
    const rawPath = flags[flagName]
    if (rawPath === undefined) return undefined
    assertNoLeadingTilde(`--${flagName}`, rawPath)
    return resolve(rawPath)
  }
  const toSecretSource = (flag: TextFlag) => (flags[flag] === undefined ? undefined : { file: resolveFlagPath(flag) })
  const tlsSettings = {
    ca: resolveFlagPath('tls-ca'),
    caPassword: toSecretSource('tls-ca-password-file'),
    cert: resolveFlagPath('tls-cert'),
    key: resolveFlagPath('tls-key'),
    keyPassword: toSecretSource('tls-key-password-file'),
    serverName: flags['tls-server-name'],
  }
  const schemaResult = clusterFileSchema.shape.zookeeper.safeParse({
    auth: toSecretSource('digest-file'),
    tls: flags.tls || Object.values(tlsSettings).some(setting => setting !== undefined) ? tlsSettings : undefined,
    sasl:
      flags['sasl-user'] === undefined
        ? undefined
        : { user: flags['sasl-user'], password: toSecretSource('sasl-password-file') },
  })
  if (!schemaResult.success)
    throw usageError(schemaResult.error.issues.map(issue => `zookeeper.${issue.path.join('.')} ${issue.message}.`))
  const { sessionTimeout: _, ...securitySettings } = schemaResult.data
  for (const [key, source] of listZookeeperSecretSources(securitySettings)) await readSecret(key, source, process.env)
  if (securitySettings.tls) await loadZookeeperTlsContext(securitySettings.tls, process.env)
  return securitySettings.auth || securitySettings.tls || securitySettings.sasl ? securitySettings : undefined
}
