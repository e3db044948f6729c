// Refuses a schedule that would need a passphrase, an SSH agent or a terminal.

import { access, constants } from 'node:fs/promises'
import { type DcosctlError, errorMessage, hasErrorCode, refusedError } from '../../base/errors.ts'
import type { Problem } from '../../base/findings.ts'
import { suggest, uniqueSuggestions } from '../../base/text/suggestion.ts'
import { resolveSshRoute } from '../../clients/ssh/route.ts'
import { createSshFileCache } from '../../clients/ssh/ssh-files.ts'
import type { SshTarget } from '../../clients/ssh/target.ts'
import type { ClusterFile, SecretSource } from '../../cluster/config/schema.ts'
import { readSecret } from '../../cluster/config/secret-source.ts'
import { listZookeeperSecretSources } from '../../cluster/config/zookeeper-secrets.ts'
import { loadZookeeperTlsContext } from '../../cluster/config/zookeeper-tls.ts'
import { getSshTarget } from '../../cluster/context/cluster-context.ts'
import { listMastersWithShell } from '../../cluster/context/kind.ts'
import { getNotificationUrlSources, isSecretSource } from '../notify/notify.ts'

/**
 * Checks that the SSH keys and secrets of a backup work without user input.
 * @throws DcosctlError REFUSED that lists everything that would need it, or USAGE for TLS files that can't be used
 */
export async function assertCanRunUnattended(
  file: ClusterFile,
  environment: NodeJS.ProcessEnv,
  otherProblems: readonly Problem[] = [],
): Promise<void> {
  const faults = await Promise.all(secretsOf(file).map(([key, source]) => findSecretProblem(key, source, environment)))
  const problems = [
    ...(await findKeyProblems(file)),
    ...faults.flatMap(secretProblem => secretProblem ?? []),
    ...otherProblems,
  ]
  if (problems.length === 0) {
    if (file.zookeeper.tls) await loadZookeeperTlsContext(file.zookeeper.tls, environment)
    return
  }
  throw cannotRunUnattendedError(problems)
}

/** A successful backup does not use these addresses, so nobody would learn that they are broken before a backup fails. */
export async function findUnreadableFailureAddresses(
  { notify, proxy }: ClusterFile,
  environment: NodeJS.ProcessEnv,
): Promise<readonly string[]> {
  const sourceByKey: ReturnType<typeof getNotificationUrlSources> = {
    ...getNotificationUrlSources(notify),
    'proxy.login': notify.webhook && proxy?.login,
  }
  const troubles = ['notify.webhook.url', 'notify.ping.failure', 'proxy.login'].map(async key => {
    const source = sourceByKey[key]
    return source && isSecretSource(source) ? readSecret(key, source, environment).then(() => [], errorMessage) : []
  })
  return (await Promise.all(troubles)).flat().map(trouble => `A failure could not be reported: ${trouble}`)
}

export const cannotRunUnattendedError = (problems: readonly Problem[]): DcosctlError =>
  refusedError(
    ["This backup can't run unattended:", ...problems.map(({ message }) => `  ${message}`)],
    ...uniqueSuggestions(problems.flatMap(({ suggestion }) => suggestion ?? [])),
  )

/** Reports the masters and jump hosts for which there is no SSH key without a passphrase. */
async function findKeyProblems(file: ClusterFile): Promise<readonly Problem[]> {
  const sshFileCache = createSshFileCache()
  const sshSettings = { ...file.ssh, agent: undefined }
  const sshRoutes = await Promise.all(
    file.masters
      .filter(({ name }) => listMastersWithShell({ file }).includes(name))
      .map(({ name, address }) => resolveSshRoute(getSshTarget(file, { name, address }), sshSettings, sshFileCache)),
  )
  return [...Map.groupBy(sshRoutes.flat(), explainNoUsableKey)].flatMap(([noUsableKeyReason, keylessSshTargets]) => {
    if (noUsableKeyReason === undefined) return []
    const message = `${[...new Set(keylessSshTargets.map(({ name }) => name))].join(', ')}: ${noUsableKeyReason}`
    const suggestion = suggest`create a key without a passphrase, and name it in ssh.identities:  ssh-keygen -t ed25519 -N '' -f ~/.ssh/dcosctl`
    return { message, suggestion }
  })
}

function explainNoUsableKey({ identities }: SshTarget): string | undefined {
  if (identities.some(({ key }) => key !== undefined)) return undefined
  if (identities.length === 0) return 'there is no key file, and cron has no SSH agent'
  const unusableKeyReasons = identities.map(({ file: keyPath, unusable: whyUnusable, isEncrypted }) =>
    isEncrypted ? `${keyPath} has a passphrase, and cron has no SSH agent` : (whyUnusable ?? keyPath),
  )
  return unusableKeyReasons.join('; ')
}

function secretsOf({
  ssh,
  zookeeper,
  notify,
  proxy,
}: ClusterFile): readonly (readonly [key: string, source: SecretSource])[] {
  const secretByConfigKey = {
    'ssh.sudoPassword': ssh.sudoPassword,
    ...Object.fromEntries(listZookeeperSecretSources(zookeeper)),
    ...getNotificationUrlSources(notify),
    'proxy.login': proxy?.login,
  }
  return Object.entries(secretByConfigKey).flatMap(([configKey, secretSource]) =>
    secretSource && isSecretSource(secretSource) ? [[configKey, secretSource]] : [],
  )
}

async function findSecretProblem(
  configKey: string,
  secretSource: SecretSource,
  environment: NodeJS.ProcessEnv,
): Promise<Problem | undefined> {
  if ('env' in secretSource) {
    return {
      message: `${configKey} comes from the variable ${secretSource.env}, which cron does not set`,
      suggestion: suggest`put it into a file that only this user can read:  ${configKey}: { file: /etc/dcosctl/… }`,
    }
  }
  try {
    if ('file' in secretSource) await access(secretSource.file, constants.R_OK)
    await readSecret(configKey, secretSource, environment)
    return undefined
  } catch (error) {
    const suggestion =
      'file' in secretSource
        ? `${hasErrorCode(error, 'ENOENT') ? 'create' : 'let this user read'} ${secretSource.file}`
        : `read ${configKey} from a file, or from a command that needs no input`
    const reason = errorMessage(error).replace(/\.$/, '')
    return { message: reason.includes(configKey) ? reason : `${configKey} can't be read: ${reason}`, suggestion }
  }
}
