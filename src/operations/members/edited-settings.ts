// Says which edits of zoo.cfg a restart puts to use, and refuses those that a rolling restart would not survive.

import type { MemberChanges } from '../../../runbooks/configure-members.ts'
import { errorMessage, refusedError } from '../../base/errors.ts'
import { readScript } from '../../base/shell/script.ts'
import { formatFullList, formatShortList } from '../../base/text/format.ts'
import { oncePerContext } from '../../cluster/context/cache.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../cluster/context/ensemble-kind.ts'
import { fetchNodeRecord, findRecordOfStart, readNodeRecords } from '../../cluster/discovery/nodes/node-records.ts'
import type { ZookeeperSetup } from '../../cluster/ensemble/installation.ts'
import { compareNodeFacts, describeFactChange, type FactChange, hidden } from '../../cluster/host/fact-changes.ts'
import { getZooCfgKey } from '../../cluster/host/node-facts.ts'
import type { RunState } from '../../engine/state.ts'
import {
  isZooFlagOn,
  parseZooCfgServers,
  type ZooCfgServer,
  type ZooSettings,
} from '../../formats/zookeeper/zoo-cfg.ts'
import type { SettingChange } from '../../plan/actions/member.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { changeNote, type Note } from '../../plan/notes.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import { hasGroups, type ServerList } from '../../plan/server-lines.ts'
import { flattenPart, listTopLevelParts, type NodeName } from '../../plan/types.ts'
import { applyChanges, assertPeersCanFollow, reverseChange } from './configure/compatibility.ts'
import { findRunningList } from './membership/reconfig.ts'
import { assertSafeInOneRound } from './membership/safe-order.ts'
import { toListedServer } from './membership/survey.ts'
import { fetchMemberRole, isDown, isServing, type MemberWithRole } from './order.ts'

const editTimeScript = readScript(import.meta, 'scripts/edit-time.sh')

interface Edit {
  /** Undefined if this host has no record from before the edit. */
  readonly changes: readonly FactChange[] | undefined
  /** The record shows the file as the server has read it. */
  readonly isCertain: boolean
}

/**
 * Returns undefined if zoo.cfg is as the server has read it. A server does not tell its settings, so the old ones are those
 * that a backup or a restart has recorded.
 */
async function fetchEdit(ctx: ClusterContext, node: NodeName): Promise<Edit | undefined> {
  const variables = { config: getEnsembleMember(ctx, node).config }
  const scriptOptions = { purpose: 'looking for edits', runAs: 'root', variables, timeoutMs: 30_000 } as const
  const { stdout } = await (await ctx.hosts.host(node)).run(editTimeScript, scriptOptions)
  const [startSeconds = 0, editSeconds] = stdout.split(' ').map(Number)
  if (!editSeconds) return undefined
  const nodeHistory = await readNodeRecords(ctx, node)
  const recordOfStart = findRecordOfStart(nodeHistory, startSeconds)
  const oldRecord = recordOfStart ?? nodeHistory.find(({ at }) => Date.parse(at) < 1000 * editSeconds)
  if (!oldRecord) return { changes: undefined, isCertain: false }
  const { facts: factsNow, keyId } = await fetchNodeRecord(ctx, node)
  const changes = compareNodeFacts(oldRecord.facts, factsNow, { isPeer: false, hasSameKey: oldRecord.keyId === keyId })
  return { changes: changes.filter(({ kind }) => kind === 'setting'), isCertain: recordOfStart !== undefined }
}

const getEditsByNode = oncePerContext(() => new Map<NodeName, Promise<Edit | undefined>>())

/**
 * Asks once. A server that does not serve must be restarted even if it can't be asked.
 * @throws DcosctlError REFUSED
 */
const findEdit = (ctx: ClusterContext, node: NodeName): Promise<Edit | undefined> =>
  getEditsByNode(ctx).getOrInsertComputed(node, () =>
    fetchEdit(ctx, node).catch(async (error: unknown) => {
      if (!isServing(await fetchMemberRole(ctx, node))) return undefined
      throw refusedError(
        `dcosctl can't tell whether zoo.cfg on ${node} has a harmful edit: ${errorMessage(error).replace(/\.$/, '')}.`,
        'repeat this command once that works',
      )
    }),
  )

export async function describeEditedSettings(
  ctx: ClusterContext,
  nodes: readonly NodeName[],
  ignoredKeys?: RegExp,
): Promise<readonly Note[]> {
  const describeEdit = async (node: NodeName): Promise<string | undefined> => {
    const edit = await findEdit(ctx, node)
    if (!edit?.changes) return edit && 'this host has no record of the old values'
    const shownChanges = edit.changes.filter(({ name }) => !ignoredKeys?.test(getZooCfgKey(name) ?? ''))
    return formatShortList(
      shownChanges.map(change => describeFactChange(change, undefined)),
      '; ',
    )
  }
  const editTexts = await Promise.all(nodes.map(describeEdit))
  return [...Map.groupBy(nodes, (_, nodeIndex) => editTexts[nodeIndex])].flatMap(([editsText, group]) =>
    editsText
      ? changeNote(`Settings have changed since ${formatFullList(group.toSorted())} started: ${editsText}.`)
      : [],
  )
}

/** Leaves out what can't be judged, since its old value is hidden. */
const toSettingChanges = (factChanges: readonly FactChange[], diskSettings: ZooSettings): readonly SettingChange[] =>
  factChanges.flatMap(({ name: factName, before }) => {
    const key = getZooCfgKey(factName)
    if (!key || before === hidden) return []
    const change = { key, from: before?.trim() ?? null, to: diskSettings.get(key) ?? null }
    return change.from === change.to ? [] : change
  })

const toServerList = (servers: readonly ZooCfgServer[]): ServerList =>
  servers.map(server => toListedServer(`server.${server.id}`, server))

type ServerSettings = Pick<ZookeeperSetup, 'myid' | 'settings' | 'servers'>

/** Only a leader's list makes a quorum. */
const canLeadWith = ({ myid, servers }: ServerSettings): boolean =>
  servers.some(({ id, isObserver }) => id === myid && !isObserver)

interface MemberState extends MemberWithRole {
  readonly edits: readonly SettingChange[]
  readonly onDisk: ServerSettings
  /** The same as `onDisk`, unless the server or a record says otherwise. */
  readonly running: ServerSettings
}

async function fetchMemberState(ctx: ClusterContext, node: NodeName, onDisk: ZookeeperSetup): Promise<MemberState> {
  const [editSinceStart, memberWithRole] = await Promise.all([findEdit(ctx, node), fetchMemberRole(ctx, node)])
  const edits = editSinceStart?.isCertain ? toSettingChanges(editSinceStart.changes ?? [], onDisk.settings) : []
  const settings = applyChanges({ settings: onDisk.settings, changes: edits.map(reverseChange) })
  const recordedServers = onDisk.dynamicConfig || edits.length === 0 ? onDisk.servers : parseZooCfgServers(settings)
  // The cluster file shows every other edit of a list.
  const asksServer = hasGroups(onDisk.servers) && isServing(memberWithRole)
  const runningServers = (asksServer && (await findRunningList(ctx, node))) || recordedServers
  return { ...memberWithRole, edits, onDisk, running: { myid: onDisk.myid, settings, servers: runningServers } }
}

/**
 * Judges the way from the settings that run to those after the restarts: what somebody else has written, and then
 * `plannedChanges`. Call it after the logins. While a member can't be reached, the gates let none stop that serves.
 * @throws DcosctlError REFUSED
 */
export async function assertEditsAreSafe(
  ctx: ClusterContext,
  restartedNodes: readonly NodeName[],
  plannedChanges: readonly MemberChanges[] = [],
): Promise<void> {
  const memberStates = await Promise.all(
    [...(ctx.setupAtLogin ?? [])].map(([node, setup]) => fetchMemberState(ctx, node, setup)),
  )
  // A server that only looks for a leader can be half of a split too.
  const runningMembers = memberStates.filter(({ role }) => role !== 'is stopped')
  for (const { node, onDisk } of memberStates.filter(member => restartedNodes.includes(member.node)))
    for (const peer of runningMembers.filter(member => member.node !== node))
      if (canLeadWith(onDisk) && canLeadWith(peer.running))
        assertSafeInOneRound(
          toServerList(peer.running.servers),
          toServerList(onDisk.servers),
          `The file on ${node} differs so much from what ${peer.node} runs with`,
        )

  const memberSettings = memberStates.map(member => {
    const { node, edits: ownEdits, onDisk, running } = member
    const planned = plannedChanges.find(memberChanges => memberChanges.node === node)?.changes ?? []
    // What a server runs with that does not serve is nothing to protect.
    if (isDown(member)) return { settings: onDisk.settings, changes: planned, isServing: false }
    const changes = restartedNodes.includes(node) ? [...ownEdits, ...planned] : []
    return { settings: running.settings, changes, isServing: true }
  })
  const turnsReconfigOn = ({ key, to }: SettingChange) => key === 'reconfigEnabled' && isZooFlagOn(to)
  if (memberSettings.some(({ changes }) => changes.some(turnsReconfigOn))) assertSameAddresses(memberStates)
  const hasEdits = memberStates.some(({ edits }) => edits.length > 0)
  assertPeersCanFollow(memberSettings, ...(hasEdits ? ['undo the edit of zoo.cfg now, before a server restarts'] : []))
}

/**
 * Judges the restarts that a paused run has yet to do, since zoo.cfg may have been edited meanwhile.
 * The gates of a change of members check its lists themselves. Call it after the logins.
 * @throws DcosctlError REFUSED
 */
export async function assertEditsAreSafeToResume(
  ctx: ClusterContext,
  plan: DcosPlan,
  stepStates: RunState['steps'],
): Promise<void> {
  if (getRunbookTraits(plan).changesMembers) return
  const parts = listTopLevelParts(plan).flatMap(flattenPart)
  // The step that stops a member follows directly on this gate.
  const restarts = parts.flatMap((part, index): MemberChanges | [] => {
    const next = parts[index + 1]
    if (part.kind !== 'gate' || part.check.type !== 'member-can-stop' || next?.kind !== 'step') return []
    if (stepStates.get(next.id)?.is === 'finished') return []
    return { node: part.check.node, changes: next.action.type === 'configure-member' ? next.action.changes : [] }
  })
  const nodes = restarts.map(({ node }) => node)
  if (nodes.length > 0) await assertEditsAreSafe(ctx, nodes, restarts)
}

/** The first leader with reconfigEnabled gives its own list to all, also a line in which it calls itself 0.0.0.0. */
function assertSameAddresses(memberStates: readonly MemberState[]): void {
  const lines = memberStates.flatMap(({ onDisk }) => onDisk.servers)
  for (const [id, sameServer] of Map.groupBy(lines, line => line.id)) {
    const addresses = new Set(
      sameServer.map(({ host, quorumPort, electionPort }) => `${host}:${quorumPort}:${electionPort}`),
    )
    if (addresses.size > 1)
      throw refusedError(
        `With reconfigEnabled, all members get the leader's list, and their lists differ: server.${id} is ${formatFullList([...addresses])}.`,
        'first give all the same lines, and restart them. In place of 0.0.0.0, use quorumListenOnAllIPs=true',
      )
  }
}
