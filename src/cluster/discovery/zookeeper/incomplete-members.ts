// Remembers on this host whose files a backup has found incomplete, because `check` can't copy all files each time.

import type { UncomparedMember } from '../../../plan/facts/member-comparison.ts'
import type { NodeName } from '../../../plan/types.ts'
import { type ClusterContext, listMasterNames } from '../../context/cluster-context.ts'
import { readWrittenBackupsStateFile, updateWrittenBackupsStateFile } from '../store/written-backups.ts'

const listRemembered = async (ctx: ClusterContext): Promise<readonly NodeName[]> =>
  ((await readWrittenBackupsStateFile(ctx)).incompleteMembers ?? []).filter(name => listMasterNames(ctx).includes(name))

/** Asks the remembered members again, and returns those whose files still lack data. */
export async function findStillIncomplete(
  ctx: ClusterContext,
  except: readonly NodeName[] = [],
): Promise<UncomparedMember[]> {
  const incomplete: UncomparedMember[] = []
  for (const name of await listRemembered(ctx)) {
    if (except.includes(name)) continue
    const verdict = await (await import('./member-files.ts')).checkMemberFiles(ctx, name)
    if (verdict.answer === 'no') incomplete.push({ name, reason: verdict.reason })
  }
  return incomplete
}

export async function rememberIncomplete(ctx: ClusterContext, found: readonly UncomparedMember[]): Promise<void> {
  const names = found.map(({ name }) => name)
  if (names.length === 0 && (await listRemembered(ctx)).length === 0) return
  const incompleteMembers = [...names, ...(await findStillIncomplete(ctx, names)).map(({ name }) => name)]
  await updateWrittenBackupsStateFile(ctx, () => ({ incompleteMembers }))
}
