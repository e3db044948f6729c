// The trial of a schedule, `backup --plan --unattended`: it fails where a scheduled backup would.

import { access, constants } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { formatWarningLines } from '../../backup/create/warnings.ts'
import { errorMessage, findErrorSuggestion, hasErrorCode } from '../../base/errors.ts'
import type { Problem } from '../../base/findings.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { type ClusterFile, mainStoreName } from '../../cluster/config/schema.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { openAccountSigningKeys } from '../../cluster/context/open-store.ts'
import { probeStore } from '../../cluster/context/store-failures.ts'
import { getContextForStore, listStoreNames } from '../../cluster/context/stores.ts'
import { getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import { getRunsFolder } from '../../engine/runs.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { listTopLevelSteps } from '../../plan/types.ts'
import { describeBackupGaps } from '../../store/gaps.ts'
import { mayDeleteBackups } from '../../store/may-delete.ts'
import { warnOfCertificateEnd } from '../login-certificates.ts'
import type { FirstAnswers } from '../readiness.ts'
import { cannotRunUnattendedError } from './unattended.ts'
import { listPrunedStores } from './upkeep-settings.ts'

/** Finds, without writing, the folders that this account may not write to, and a signing key that it can't use or make. */
export async function findLocalProblems(
  file: ClusterFile,
  storeNames: readonly string[],
  environment: NodeJS.ProcessEnv,
): Promise<readonly Problem[]> {
  const stores = storeNames.map(name => (name === mainStoreName ? file.store : file.copies?.[name]))
  const directories = stores.flatMap(store => (store && 'directory' in store ? store.directory : []))
  const { textfile } = file.notify
  const key = await openAccountSigningKeys(file, environment).ownKey()
  const folderProblems = await Promise.all([
    ...[...directories, ...(textfile === undefined ? [] : [dirname(textfile)])].map(path => findFolderProblem(path)),
    ...directories.map(path => findFolderProblem(join(path, file.cluster.name), 'is ignored')),
    findFolderProblem(getRunsFolder(environment, file.cluster.name), 'is made'),
    key.kind === 'missing' ? findFolderProblem(dirname(key.path), 'is made') : undefined,
  ])
  const keyProblems =
    key.kind === 'unusable' ? [{ message: `${key.path} can't sign: ${key.reason}`, suggestion: 'repair that key' }] : []
  const problems = [...folderProblems.flatMap(problem => problem ?? []), ...keyProblems]
  return [...new Map(problems.map(problem => [problem.message, problem])).values()]
}

async function findFolderProblem(path: string, ifMissing?: 'is made' | 'is ignored'): Promise<Problem | undefined> {
  try {
    await access(path, constants.W_OK | constants.X_OK)
    return undefined
  } catch (error) {
    if (!hasErrorCode(error, 'ENOENT'))
      return { message: `this account may not write to ${path}`, suggestion: suggest`see why:  namei -l ${path}` }
    if (ifMissing) return ifMissing === 'is made' ? findFolderProblem(dirname(path), ifMissing) : undefined
    return { message: `there is no folder ${path}`, suggestion: `create ${path}, or mount it` }
  }
}

interface TrialOptions {
  readonly storeNames: readonly string[]
  readonly writes: boolean
  readonly nextBackupMs: number
  readonly print: (text: string) => void
}

/**
 * A busy lock is no fault, since it ends. A gap is only a warning, since such a backup is better than none.
 * @throws DcosctlError REFUSED; StoreError if a store can't be listed
 */
export async function tryScheduledBackup(
  ctx: ClusterContext,
  plan: DcosPlan,
  { blockers }: FirstAnswers,
  { storeNames, writes, nextBackupMs, print }: TrialOptions,
): Promise<void> {
  const checkSuggestion = suggest`find out more:  dcosctl check`
  const problems = blockers.flatMap(({ id, message, suggestion }): Problem | [] =>
    id === 'lock' ? [] : { message, suggestion: suggestion ?? checkSuggestion },
  )
  for (const storeCtx of storeNames.map(name => getContextForStore(ctx, name))) {
    await (await getBackupCatalog(storeCtx)).all()
    const error = writes && (await probeStore(storeCtx))
    if (error)
      problems.push({ message: errorMessage(error), suggestion: findErrorSuggestion(error) ?? checkSuggestion })
  }
  if (problems.length > 0) throw cannotRunUnattendedError(problems)
  const consequence = 'before the next backup. That fails unless the file is renewed by then'
  for (const warning of warnOfCertificateEnd(ctx, nextBackupMs, consequence)) print(formatWarningLines(warning))
  const absent = listTopLevelSteps(plan).flatMap(({ action }) => (action.type === 'take-backup' ? action.absent : []))
  for (const gap of describeBackupGaps({ backup: 'A backup now exits with 3, because it', absent }))
    print(formatWarningLines(gap))
}

/**
 * Says what a prune would delete now. Returns the stores in which this account may not delete, also without a
 * `retention`, since one may be added later.
 * @throws DcosctlError USAGE for rules that prune refuses; StoreError
 */
export async function tryUpkeep(ctx: ClusterContext, print: (text: string) => void): Promise<readonly string[]> {
  const undeletableStores: string[] = []
  for (const name of listStoreNames(ctx)) {
    const store = await getContextForStore(ctx, name).store()
    if (!(await mayDeleteBackups(store, ctx.file.cluster))) undeletableStores.push(name)
  }

  const { planPrune } = await import('../../backup/prune/plan.ts')
  for (const name of listPrunedStores(ctx.file, undeletableStores)) {
    const storeCtx = getContextForStore(ctx, name)
    const { decisions } = await planPrune(storeCtx, new Date())
    const deletedCount = decisions.filter(({ isKept }) => !isKept).length
    if (deletedCount === 0) continue
    const { where } = await storeCtx.store()
    const warning = `A prune now would delete ${deletedCount} of the ${decisions.length} backups in ${where}.`
    print(formatWarningLines(warning, { next: [suggest`see which:  dcosctl backup prune --plan`] }))
  }
  return undeletableStores
}
