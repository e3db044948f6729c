// Says which edits of zoo.cfg a restart puts to use.

import { readScript } from '../../base/shell/script.ts'
import { formatFullList, formatShortList } from '../../base/text/format.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { fetchNodeRecord, readNodeRecords } from '../../cluster/discovery/node-records.ts'
import { compareNodeFacts, describeFactChange } from '../../cluster/host/fact-changes.ts'
import { changeNote, type Note } from '../../plan/notes.ts'
import type { NodeName } from '../../plan/types.ts'

const editTimeScript = readScript(import.meta, 'scripts/edit-time.sh')

/** A server does not tell its settings. So the old ones are those that a backup or a restart has recorded before the edit. */
async function describeEdit(ctx: ClusterContext, node: NodeName): Promise<string | undefined> {
  const variables = { config: getEnsembleMember(ctx, node).config }
  const scriptOptions = { purpose: 'looking for edits', runAs: 'root', variables, timeoutMs: 30_000 } as const
  const configEditedAtMs = 1000 * Number((await (await ctx.hosts.host(node)).run(editTimeScript, scriptOptions)).stdout)
  if (!configEditedAtMs) return undefined
  const priorRecord = (await readNodeRecords(ctx, node)).find(({ at }) => Date.parse(at) < configEditedAtMs)
  if (!priorRecord) return 'this host has no record of the old values'
  const { facts, keyId } = await fetchNodeRecord(ctx, node)
  const changes = compareNodeFacts(priorRecord.facts, facts, { isPeer: false, hasSameKey: priorRecord.keyId === keyId })
  const texts = changes.filter(({ kind }) => kind === 'setting').map(change => describeFactChange(change, undefined))
  return formatShortList(texts, '; ')
}

/** Never fails, since a server that can't be asked must still be restarted. */
export async function describeEditedSettings(
  ctx: ClusterContext,
  nodes: readonly NodeName[],
): Promise<readonly Note[]> {
  const editTexts = await Promise.all(nodes.map(node => describeEdit(ctx, node).catch(() => undefined)))
  return [...Map.groupBy(nodes, (_, nodeIndex) => editTexts[nodeIndex])].flatMap(([editText, group]) =>
    editText ? changeNote(`zoo.cfg has changed since ${formatFullList(group.toSorted())} started: ${editText}.`) : [],
  )
}
