// The commands that open a backup: `backup diff`, `verify` and `extract`.

import { type DiffFlags, diffBackups } from '../backup/diff/diff-backups.ts'
import { extractBackup } from '../backup/extract/extract-backup.ts'
import { findStoreThatHasBackup } from '../backup/read/locate-backup.ts'
import { type TypedFlags, verifyBackupsInEveryStore } from '../backup/verify/verify-backups.ts'
import { toErrorJson } from '../base/errors.ts'
import { getUserName } from '../base/user-name.ts'
import type { BaseCommand } from '../cli/base-command.ts'
import type { ConfigFlag, StoreFlags } from '../cli/load-config.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { withChosenStore } from '../cluster/context/stores.ts'
import { loadTrustedBackup } from '../operations/restore/trusted-backup.ts'
import type { ConsentFlags } from '../plan/consent.ts'

export async function runBackupDiff(
  command: BaseCommand,
  names: readonly [string, string],
  flags: ConfigFlag & DiffFlags,
) {
  await withCluster(flags, async ctx => {
    const error = await diffBackups(ctx, names, flags, process.stdout)
    if (error) command.showFailure(error)
  })
}

export async function runBackupVerify(command: BaseCommand, name: string | undefined, flags: ConfigFlag & TypedFlags) {
  const { text, json, error } = await withCluster(flags, async ctx => {
    const found = name === undefined ? undefined : await findStoreThatHasBackup(ctx, name, flags.store)
    if (!found) return verifyBackupsInEveryStore(ctx, name, flags)
    const foundStoreReport = await verifyBackupsInEveryStore(ctx, found.backup, { ...flags, store: found.store })
    if (!found.isMainDown) return foundStoreReport
    // An unavailable main store is a failure, even if another store has the backup.
    command.printResult(foundStoreReport.text)
    if (foundStoreReport.error) command.showFailure(foundStoreReport.error)
    return verifyBackupsInEveryStore(ctx, name, { ...flags, store: 'main' })
  })
  command.printResult(text)
  if (error) command.showFailure(error)
  // The other fields may all be well, as when only a copy or an unreadable backup has failed.
  return { ...json, error: error && toErrorJson(error).error }
}

interface ExtractFlags extends StoreFlags, Pick<ConsentFlags, 'accept' | 'reason'> {
  readonly to: string
  readonly 'age-identity'?: string | undefined
  readonly 'no-unpack': boolean
}

export async function runBackupExtract(
  command: BaseCommand,
  name: string,
  names: readonly string[],
  flags: ExtractFlags,
) {
  const { to, 'age-identity': ageKeyPath, accept = [], reason: riskReason = '' } = flags
  const acceptances = accept.map(riskName => ({ what: riskName, by: getUserName(), reason: riskReason }))
  return withCluster(flags, async mainStoreCtx => {
    const { backup, store } = await findStoreThatHasBackup(mainStoreCtx, name, flags.store)
    return withChosenStore(mainStoreCtx, store, async ctx => {
      const { manifest } = await loadTrustedBackup(ctx, backup, acceptances)
      const extractOptions = { names, to, identity: ageKeyPath, unpack: !flags['no-unpack'] }
      return command.report(await extractBackup(await ctx.store(), ctx.file.cluster.name, manifest, extractOptions))
    })
  })
}
