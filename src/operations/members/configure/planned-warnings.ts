// Asks of the planned settings and folders what `check` would ask afterwards.

import type { MemberChanges } from '../../../../runbooks/configure-members.ts'
import { mergeNodeProblems } from '../../../base/text/node-problems.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { fetchNextBoot } from '../../../cluster/discovery/nodes/boot.ts'
import { hasAutopurge, isTemporaryFolder } from '../../../cluster/ensemble/setting-risks.ts'
import { omitFalse } from '../../../plan/builders.ts'
import { type KeyNote, warningNote } from '../../../plan/notes.ts'
import { applyChanges } from './compatibility.ts'

/** Returns only those that the change brings. */
export async function listPlannedWarnings(
  ctx: ClusterContext,
  memberChanges: readonly MemberChanges[],
): Promise<readonly KeyNote[]> {
  const warnings = await Promise.all(
    memberChanges.map(async member => {
      const settings = ctx.setupAtLogin?.get(member.node)?.settings ?? new Map()
      const endsPurging = hasAutopurge(settings) && !hasAutopurge(applyChanges({ ...member, settings }))
      const texts = omitFalse(
        await describeNewFolders(ctx, member),
        endsPurging && 'ZooKeeper deletes no old snapshots and logs',
      )
      return texts.map(text => ({ node: member.node, message: `Warning: on ${member.node} afterwards, ${text}` }))
    }),
  )
  return mergeNodeProblems(warnings.flat()).map(text =>
    warningNote(
      `${text}.`,
      'what follows from the settings',
      warnings.flat().map(({ node }) => node),
    ),
  )
}

async function describeNewFolders(ctx: ClusterContext, { node, move }: MemberChanges): Promise<string | false> {
  if (!move) return false
  const { from, to } = move
  const temporary = Object.values(to).find(folder => isTemporaryFolder(folder) && !Object.values(from).includes(folder))
  if (temporary) return `a reboot or a cleaning job deletes the data in ${temporary}`
  const [now, planned] = await Promise.all(
    [from, to].map(({ dataDir, dataLogDir }) =>
      fetchNextBoot(ctx, node, { dataDir, logDir: dataLogDir }).catch(() => undefined),
    ),
  )
  const message = planned?.problem?.message
  return message !== undefined && message !== now?.problem?.message && `a reboot is not safe: ${message}`
}
