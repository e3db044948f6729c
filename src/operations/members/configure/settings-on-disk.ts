// Reads a member's zoo.cfg, and compares it with the changes of a plan.

import { refusedError } from '../../../base/errors.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import { suggestRenewingMembers } from '../../../cluster/ensemble/identity.ts'
import { inspectMember } from '../../../cluster/ensemble/server.ts'
import { parseZooCfg, type ZooSettings } from '../../../formats/zookeeper/zoo-cfg.ts'
import type { SettingChange } from '../../../plan/actions/member.ts'
import type { NodeName } from '../../../plan/types.ts'

/** @throws DcosctlError REFUSED if the server reads another file than the one that dcosctl would edit */
export async function fetchSettings(ctx: ClusterContext, node: NodeName): Promise<ZooSettings> {
  const member = getEnsembleMember(ctx, node)
  const { config: configPath, settings } = await inspectMember(await ctx.hosts.host(node), member)
  if (configPath === member.config) return settings
  throw refusedError(
    `${node} reads ${configPath}, and the cluster file names ${member.config}.`,
    suggestRenewingMembers(member),
  )
}

export async function readSettingsFile(ctx: ClusterContext, node: NodeName, zooCfgPath: string): Promise<ZooSettings> {
  const scriptOptions = { runAs: { user: getEnsembleMember(ctx, node).runAs }, args: [zooCfgPath], timeoutMs: 30_000 }
  return parseZooCfg(
    await runScriptOrThrow(await ctx.hosts.host(node), "reading ZooKeeper's settings", 'cat "$1"', scriptOptions),
  )
}

/** Describes the keys that have neither their old nor their new value. */
export const listForeignEdits = (diskSettings: ZooSettings, changes: readonly SettingChange[]): readonly string[] =>
  changes
    .filter(({ key, from, to }) => ![from, to].includes(diskSettings.get(key) ?? null))
    .map(({ key }) => `${key} is ${diskSettings.get(key) ?? 'not set'}`)
