// Says which edits of zoo.cfg a restart puts to use, and refuses those that a rolling restart would not survive.

import { readScript } from '../../base/shell/script.ts'
import { formatFullList, formatShortList } from '../../base/text/format.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { fetchNodeRecord, readNodeRecords } from '../../cluster/discovery/node-records.ts'
import { compareNodeFacts, describeFactChange, type FactChange, hidden } from '../../cluster/host/fact-changes.ts'
import { getZooCfgKey } from '../../cluster/host/node-facts.ts'
import { parseZooCfgServers, type ZooSettings } from '../../formats/zookeeper/zoo-cfg.ts'
import type { SettingChange } from '../../plan/member-actions.ts'
import type { ServerList } from '../../plan/membership-actions.ts'
import { changeNote, type Note } from '../../plan/notes.ts'
import type { NodeName } from '../../plan/types.ts'
import { applyChanges, assertPeersCanFollow, reverseChange } from './configure/compatibility.ts'
import { listKeyPattern } from './membership/list-edits.ts'
import { assertSafeInOneRound } from './membership/safe-order.ts'
import { toListedServer } from './membership/survey.ts'

const editTimeScript = readScript(import.meta, 'scripts/edit-time.sh')

interface Edit {
  /** Undefined if this host has no record from before the edit. */
  readonly changes: readonly FactChange[] | undefined
  /** The server has not started again since that record, so it runs with the old values. */
  readonly isCertain: boolean
}

/**
 * Returns undefined if zoo.cfg is as the server has read it. A server does not tell its settings, so the old ones are those
 * that a backup or a restart has recorded. The first record since its start counts, since there may be several edits.
 */
async function findEdit(ctx: ClusterContext, node: NodeName): Promise<Edit | undefined> {
  const variables = { config: getEnsembleMember(ctx, node).config }
  const scriptOptions = { purpose: 'looking for edits', runAs: 'root', variables, timeoutMs: 30_000 } as const
  const { stdout } = await (await ctx.hosts.host(node)).run(editTimeScript, scriptOptions)
  const [startMs = 0, editMs] = stdout.split(' ').map(seconds => 1000 * Number(seconds))
  if (!editMs) return undefined
  const earlierRecords = (await readNodeRecords(ctx, node)).filter(({ at }) => Date.parse(at) < editMs)
  const recordSinceStart = earlierRecords.findLast(({ at }) => Date.parse(at) >= startMs)
  const oldRecord = recordSinceStart ?? earlierRecords[0]
  if (!oldRecord) return { changes: undefined, isCertain: false }
  const { facts, keyId } = await fetchNodeRecord(ctx, node)
  const changes = compareNodeFacts(oldRecord.facts, facts, { isPeer: false, hasSameKey: oldRecord.keyId === keyId })
  return { changes: changes.filter(({ kind }) => kind === 'setting'), isCertain: recordSinceStart !== undefined }
}

/** Never fails, since a server that can't be asked must still be restarted. */
export async function describeEditedSettings(
  ctx: ClusterContext,
  nodes: readonly NodeName[],
  ignoredKeys?: RegExp,
): Promise<readonly Note[]> {
  const describeEdit = async (node: NodeName): Promise<string | undefined> => {
    const edit = await findEdit(ctx, node).catch(() => undefined)
    if (!edit?.changes) return edit && 'this host has no record of the old values'
    const shownChanges = edit.changes.filter(({ name }) => !ignoredKeys?.test(getZooCfgKey(name) ?? ''))
    return formatShortList(
      shownChanges.map(change => describeFactChange(change, undefined)),
      '; ',
    )
  }
  const editTexts = await Promise.all(nodes.map(describeEdit))
  return [...Map.groupBy(nodes, (_, nodeIndex) => editTexts[nodeIndex])].flatMap(([editText, group]) =>
    editText ? changeNote(`zoo.cfg has changed since ${formatFullList(group.toSorted())} started: ${editText}.`) : [],
  )
}

/** A hidden value can't be judged, so its change is left out. */
const toSettingChanges = (factChanges: readonly FactChange[]): readonly SettingChange[] =>
  factChanges.flatMap(({ name, before, after }) => {
    const key = getZooCfgKey(name)
    return key && before !== hidden ? { key, from: before?.trim() ?? null, to: after?.trim() ?? null } : []
  })

const toServerList = (settings: ZooSettings): ServerList =>
  parseZooCfgServers(settings).map(server => toListedServer(`server.${server.id}`, server))

/**
 * Applies the rules of `node configure` and of edited lists to what somebody else has written. Call it after the logins.
 * @throws DcosctlError REFUSED
 */
export async function assertEditsAreSafe(ctx: ClusterContext, restartedNodes: readonly NodeName[]): Promise<void> {
  const memberSettings = await Promise.all(
    [...(ctx.setupAtLogin ?? [])].map(async ([node, { settings: diskSettings, dynamicConfig }]) => {
      const edit = await findEdit(ctx, node).catch(() => undefined)
      const changes = edit?.isCertain ? toSettingChanges(edit.changes ?? []) : []
      const settings = applyChanges({ settings: diskSettings, changes: changes.map(reverseChange) })
      if (!restartedNodes.includes(node)) return { settings, changes: [] }
      const runningList = toServerList(settings)
      if (!dynamicConfig && runningList.length > 1 && changes.some(({ key }) => listKeyPattern.test(key)))
        assertSafeInOneRound(runningList, toServerList(diskSettings))
      return { settings, changes }
    }),
  )
  assertPeersCanFollow(memberSettings, 'undo the edit of zoo.cfg now, before a server restarts')
}
