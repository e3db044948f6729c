// Checks the flags of `dcosctl upgrade` for an ensemble, before anything is asked of it.

import { resolve } from 'node:path'
import type { InstallCommand } from '../../../runbooks/member-by-member.ts'
import { usageError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { readSecret } from '../../cluster/config/secret-source.ts'
import { durationToSeconds } from '../../cluster/config/time-limits.ts'
import { refuseForContainers } from '../../cluster/ensemble/container/refusals.ts'
import type { PinnedArchive } from '../../plan/actions/member.ts'
import type { ConsentFlags } from '../../plan/consent.ts'
import { installCommandSchema, sha512Schema, webUrlSchema, zookeeperVersionSchema } from '../../plan/values.ts'
import { isWebUrl } from './archive.ts'

export interface EnsembleUpgradeFlags extends ConsentFlags {
  readonly to?: string | undefined
  readonly archive?: string | undefined
  readonly sha512?: string | undefined
  readonly installCommand?: string | undefined
}

export type UpgradeRequest = { readonly to: string } & ({ readonly archive: PinnedArchive } | InstallCommand)

const ways = [
  suggest`from an archive:  dcosctl upgrade --to VERSION --archive URL --sha512 HEX`,
  suggest`with packages:  dcosctl upgrade --to VERSION --install-command '…'`,
]

/** @throws DcosctlError USAGE */
export function parseUpgradeRequest(
  clusterFile: ClusterFile,
  { to, archive, sha512, installCommand }: EnsembleUpgradeFlags,
): UpgradeRequest {
  if (to === undefined) throw usageError('Say which version of ZooKeeper to install, and how.', ...ways)
  if (!zookeeperVersionSchema.safeParse(to).success) throw usageError(`--to takes a version such as 3.9.7, not ${to}.`)
  if (archive !== undefined) refuseForContainers(clusterFile, 'image')
  if (archive !== undefined) return { to, archive: { source: parseSource(archive), sha512: parseDigest(sha512 ?? '') } }
  const installCommandLine = installCommand ?? clusterFile.upgrade.installCommand
  if (installCommandLine === undefined) throw usageError(`Say how ${to} is installed.`, ...ways)
  return { to, ...parseInstallCommand(clusterFile, installCommandLine) }
}

/** @throws DcosctlError USAGE */
export function parseInstallCommand(clusterFile: ClusterFile, commandLine: string): InstallCommand {
  if (!installCommandSchema.safeParse(commandLine).success)
    throw usageError('The install command is empty, has invisible characters, or has more than 4096.')
  if (/:\/\/[^/\s:@]+:[^/\s@$][^/\s@]*@/.test(commandLine))
    throw usageError(
      'The command has a password in a URL. Plan and journal would keep it.',
      suggest`use $PASSWORD there, and add to the cluster file:  upgrade: { secrets: { PASSWORD: { env: PASSWORD } } }`,
    )
  return { command: commandLine, timeLimit: Math.max(1, Math.ceil(durationToSeconds(clusterFile.patience.install))) }
}

function parseSource(urlOrPath: string): string {
  if (!/^\w+:\/\//.test(urlOrPath)) return resolve(urlOrPath)
  if (/^\w+:\/\/[^/]*@|\?/.test(urlOrPath))
    throw usageError(
      'The URL of the archive has a login or a query. Plan and journal would keep it.',
      suggest`name the login in the cluster file:  upgrade: { archiveServer: { url: URL, login: { env: LOGIN } } }`,
      'or download the archive, and name the file',
    )
  if (isWebUrl(urlOrPath) && webUrlSchema.safeParse(urlOrPath).success && URL.canParse(urlOrPath)) return urlOrPath
  throw usageError(`${urlOrPath} is not an http or https URL.`)
}

/** Also takes the whole line of a .sha512 file. */
function parseDigest(sha512Text: string): string {
  const [sha512Hex = ''] = sha512Text.trim().toLowerCase().split(/\s/)
  if (sha512Schema.safeParse(sha512Hex).success) return sha512Hex
  throw usageError('--sha512 takes 128 hexadecimal digits.', "take them from the release's .sha512 file")
}

/** @throws DcosctlError USAGE */
export const readInstallSecrets = ({
  upgrade,
}: ClusterFile): Promise<readonly { readonly name: string; readonly value: string }[]> =>
  Promise.all(
    Object.entries(upgrade.secrets ?? {}).map(async ([secretVariableName, secretSource]) => ({
      name: secretVariableName,
      value: (await readSecret(`upgrade.secrets.${secretVariableName}`, secretSource, process.env)).reveal(),
    })),
  )
