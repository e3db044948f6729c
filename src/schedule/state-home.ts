// Gives a schedule the operator's state folder. With another one it would sign with a key that the operator does not trust.

import { stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { toPrintableLine } from '../base/text/one-line.ts'
import { defaultWrapColumns, wrapText } from '../base/text/wrap.ts'
import type { ClusterFile } from '../cluster/config/schema.ts'
import { openAccountSigningKeys } from '../cluster/context/open-store.ts'
import { getStateFolder } from '../engine/runs.ts'
import { formatSshPublicKey } from '../formats/ssh-key.ts'
import type { UserAccount } from './account.ts'
import { parseScheduleEnvironment } from './files.ts'
import { findInstalledSchedules, getScheduleMetadata, type InstalledSchedule } from './installed.ts'
import { findSchedulesByOwner } from './owner.ts'

export const getDefaultStateHome = (homeDir: string): string => join(homeDir, '.local', 'state')

function readInstalledVariable({ files }: InstalledSchedule, name: string): string | undefined {
  const fileState = files[0]?.seen
  return fileState && 'text' in fileState ? parseScheduleEnvironment(fileState.text)[name] : undefined
}

/** Returns the XDG_STATE_HOME that applies to the backups of a schedule, or undefined if it is not ours. */
export function getInstalledStateHome(schedule: InstalledSchedule): string | undefined {
  const scheduleMetadata = getScheduleMetadata(schedule)
  const named = readInstalledVariable(schedule, 'XDG_STATE_HOME')
  return scheduleMetadata && (named ?? getDefaultStateHome(scheduleMetadata.home))
}

/**
 * Returns the state home of this command, if its folder belongs to the account. Otherwise, as under sudo, it is that of
 * the account's installed schedule, or the default.
 */
export async function chooseStateHome(
  clusterName: string,
  account: UserAccount,
  environment: NodeJS.ProcessEnv,
): Promise<string> {
  const dcosctlStateFolder = getStateFolder(environment)
  if ((await stat(dcosctlStateFolder).catch(() => undefined))?.uid === account.uid) return dirname(dcosctlStateFolder)
  const installedSchedules = await findInstalledSchedules(clusterName)
  const scheduleOfAccount = installedSchedules.find(installed => getScheduleMetadata(installed)?.user === account.name)
  return (scheduleOfAccount && getInstalledStateHome(scheduleOfAccount)) ?? getDefaultStateHome(account.homeDir)
}

/** The variables of a schedule that choose its signing key. */
type KeyVariables = { readonly XDG_STATE_HOME: string; readonly DCOSCTL_SIGNING_KEY: string | undefined }

const readScheduleKey = (variables: KeyVariables) => openAccountSigningKeys({ signers: [] }, variables).ownKey()

const formatWarning = (warningText: string, lineToCopy: string): string =>
  [...wrapText(`Warning: ${warningText}`, defaultWrapColumns), `  ${toPrintableLine(lineToCopy)}`].join('\n')

export async function warnOfNewKey(variables: KeyVariables): Promise<string | undefined> {
  const { kind: keyStatus, path: keyPath } = await readScheduleKey(variables)
  if (keyStatus !== 'missing') return undefined
  return formatWarning(
    `the first scheduled backup will make a new signing key, ${keyPath}. Commands with another account or state folder trust it only once it is under \`signers\` in the cluster file. If you have a key in FOLDER/dcosctl, name that folder, because sudo drops your variables:`,
    'sudo XDG_STATE_HOME=FOLDER dcosctl backup schedule …',
  )
}

export async function warnOfUntrustedKey(
  clusterFile: ClusterFile,
  variables: KeyVariables,
  environment: NodeJS.ProcessEnv,
): Promise<string | undefined> {
  const scheduleSigningKey = await readScheduleKey(variables)
  // Under sudo, the keys of this command are not those of the operator.
  if (scheduleSigningKey.kind !== 'usable' || environment.SUDO_USER !== undefined) return undefined
  const { publicKey, comment } = scheduleSigningKey.key
  const trustedSigners = await openAccountSigningKeys(clusterFile, environment).trusted()
  if (trustedSigners.some(trustedSigner => trustedSigner.publicKey.equals(publicKey))) return undefined
  return formatWarning(
    `scheduled backups are signed with ${scheduleSigningKey.path}, which you don't trust yet. To verify and restore them, add this entry to the list \`signers\` in the cluster file:`,
    `'${comment} ${formatSshPublicKey(publicKey)}'`,
  )
}

export async function warnOfInstalledKey(
  clusterFile: ClusterFile,
  environment: NodeJS.ProcessEnv,
): Promise<string | undefined> {
  const [variables] = (await findSchedulesByOwner(clusterFile)).own.flatMap(schedule => {
    const XDG_STATE_HOME = getInstalledStateHome(schedule)
    const DCOSCTL_SIGNING_KEY = readInstalledVariable(schedule, 'DCOSCTL_SIGNING_KEY')
    return XDG_STATE_HOME === undefined ? [] : { XDG_STATE_HOME, DCOSCTL_SIGNING_KEY }
  })
  return variables && warnOfUntrustedKey(clusterFile, variables, environment)
}
