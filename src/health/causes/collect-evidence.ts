// Collects evidence from the masters and from agents that look suspicious.
import { setTimeout as pause } from 'node:timers/promises'
import { errorMessage } from '../../base/errors.ts'
import { mapParallel } from '../../base/parallel.ts'
import { cutDefinitions } from '../../base/text/cut-definitions.ts'
import { redactSecrets } from '../../base/text/redact-secrets.ts'
import { fetchLastTaskFailures, type TaskFailure } from '../../clients/marathon/failed-tasks.ts'
import { listKnownSecrets } from '../../cluster/config/known-secrets.ts'
import { oncePerContext } from '../../cluster/context/cache.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findEnsembleMember, findLoggingServer } from '../../cluster/context/ensemble-kind.ts'
import { getClusterKindAdapter } from '../../cluster/context/kind.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import { discoverAgents } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { runAsRootOnNode } from '../../cluster/discovery/nodes/node.ts'
import { hasAutopurge } from '../../cluster/ensemble/setting-risks.ts'
import type { LogFilesOrError } from '../../cluster/host/log-file-diagnostics.ts'
import { maxWaitForErrorSeconds, readServerLogFiles } from '../../cluster/host/log-files.ts'
import { buildNodeDiagnosticsScript, parseNodeDiagnostics } from '../../cluster/host/node-diagnostics.ts'
import { toQuote } from '../../cluster/host/unit-journal.ts'
import { freeSpaceHistoryFile } from '../../operations/disk/growth.ts'
import { isAgentDeactivated } from '../../plan/facts/agent-status.ts'
import type { NodeName } from '../../plan/types.ts'
import { captureQueryResultOrError } from '../status/cached-query.ts'
import type { AgentsSummary, AppsSummary, QueryResult } from '../status/cluster-status.ts'
import type { NodeEvidenceWithClockOffset } from './cause.ts'

/** How long to wait for the answers of services, before they are taken to need a diagnosis. */
const maxAnswerDelayMs = 1000

/** @param servicesHealthyLater if that soon turns out true, their units and journals are not read */
export async function collectNodeEvidence(
  ctx: ClusterContext,
  node: NodeName,
  servicesHealthyLater: Promise<boolean> | false = false,
): Promise<NodeEvidenceWithClockOffset> {
  await ctx.hosts.host(node)
  const shouldSkipServices = await Promise.race([servicesHealthyLater, pause(maxAnswerDelayMs, false, { ref: false })])
  const queriedAtUnixSeconds = Date.now() / 1000
  const script = buildNodeDiagnosticsScript(getClusterKindAdapter(ctx).getServiceLayout(ctx, node), shouldSkipServices)
  const output = await runAsRootOnNode(ctx, node, script, {
    purpose: 'looking for causes',
    runAs: 'root-if-allowed',
    timeoutMs: 30_000,
    maxOutputBytes: 4 * 1024 * 1024,
  })
  const localEndSeconds = Date.now() / 1000
  const logFiles = await readLogFilesIfFailing(ctx, node, output)
  const redact = logFiles || /^journal /m.test(output) ? await getRedactor(ctx) : () => ''
  const diagnostics = { ...parseNodeDiagnostics(output, redact, logFiles), ...describeMember(ctx, node) }
  return diagnostics.now === undefined
    ? diagnostics
    : { ...diagnostics, skewSeconds: [diagnostics.now - localEndSeconds, diagnostics.now + 1 - queriedAtUnixSeconds] }
}

/** A server that has run for this long is not about to fail at its start. */
const maxLoopSeconds = 30
const maxLogFileBytes = 256 * 1024

async function readLogFilesIfFailing(
  ctx: ClusterContext,
  node: NodeName,
  diagnosticsOutput: string,
): Promise<LogFilesOrError | undefined> {
  const [server] = parseNodeDiagnostics(diagnosticsOutput, String).units
  if (!server || (server.closedPort === undefined && !server.exit)) return undefined

  const { exit, state, seconds = 0, log, closedPort } = server
  const isStartedAgain = state === 'restarting' || (state === 'running' && seconds < maxLoopSeconds)
  const mayFailAgain = exit !== undefined && (exit.exitCount > 1 || closedPort !== undefined)
  const isLoopingSilently = isStartedAgain && mayFailAgain && log === undefined
  return readMemberLogFiles(ctx, node, isLoopingSilently ? maxWaitForErrorSeconds : 0)
}

/** Returns undefined unless the node is a member of an ensemble whose server runs on its host. */
export async function readMemberLogFiles(
  ctx: ClusterContext,
  node: NodeName,
  waitSeconds = 0,
): Promise<LogFilesOrError | undefined> {
  const server = findLoggingServer(ctx, findEnsembleMember(ctx, node))
  if (!server) return undefined

  try {
    return await readServerLogFiles(await ctx.hosts.host(node), server, { maxBytes: maxLogFileBytes, waitSeconds })
  } catch (error) {
    return { error: errorMessage(error) }
  }
}

function describeMember(ctx: ClusterContext, node: NodeName): Pick<NodeEvidenceWithClockOffset, 'member'> {
  const member = findEnsembleMember(ctx, node)
  if (!member) return {}

  const setup = ctx.setupAtLogin?.get(node)
  const lacksAutopurge = setup !== undefined && !setup.whySettingsAreUnknown && !hasAutopurge(setup.settings)
  return { member: { lacksAutopurge, isInContainer: member.container !== undefined } }
}

/** Read once, since a secret may come from a command that asks the operator. */
const getKnownSecrets = oncePerContext(({ file }: ClusterContext) =>
  listKnownSecrets(file, process.env).catch(() => undefined),
)

/** Returns a function that removes secrets from a text. If those of the cluster file can't be read, it removes all. */
export async function getRedactor(ctx: ClusterContext): Promise<(text: string) => string> {
  const knownSecrets = await getKnownSecrets(ctx)
  return textToRedact => (knownSecrets ? redactSecrets(cutDefinitions(textToRedact), knownSecrets).text : '')
}

/** Asks Marathon only if an app is unhealthy. */
export async function collectTaskFailures(
  ctx: ClusterContext,
  appsSummary: AppsSummary | undefined,
): Promise<readonly TaskFailure[]> {
  if (!appsSummary?.unhealthy.length) return []
  const taskFailures = await fetchLastTaskFailures((await findMarathonLeader(ctx)).marathon)
  if (taskFailures.length === 0) return []
  const redactText = await getRedactor(ctx)
  return taskFailures.map(failure => ({ ...failure, message: toQuote([redactText(failure.message.slice(0, 10_000))]) }))
}

const maxNodes = 50

/**
 * Collects evidence from suspicious agents first, then from others up to a limit, because faults often come together.
 * Inspects no agent if everything is healthy.
 */
export async function collectAgentEvidence(
  ctx: ClusterContext,
  summary: AgentsSummary | undefined,
  appsSummary: AppsSummary | undefined,
  taskFailures: readonly TaskFailure[] = [],
): Promise<readonly (readonly [NodeName, QueryResult<NodeEvidenceWithClockOffset>])[]> {
  if (!summary) return []
  const lost = summary.unreachable.flatMap(({ host, deactivated }) => ('node' in host && !deactivated ? [host] : []))
  const { missing = [] } = summary
  const suspects = [
    ...summary.inactive,
    ...missing,
    ...lost.map(({ node }) => node),
    ...(await findAgentsLowOnSpace(ctx)),
  ]
  const hasUnhealthyApps = (appsSummary?.unhealthy.length ?? 0) > 0
  if (suspects.length === 0 && !hasUnhealthyApps) return []

  ctx.addAgents(lost.map(({ node: nodeName, address }) => ({ name: nodeName, address })))
  const activeAgents = (await discoverAgents(ctx)).filter(agent => !isAgentDeactivated(agent))
  const failedOnIds = new Set(taskFailures.map(({ agentId }) => agentId))
  const agentNames = [...activeAgents.filter(({ id }) => failedOnIds.has(id)), ...activeAgents].map(({ name }) => name)
  const knownAgents = new Set([...agentNames, ...missing, ...lost.map(({ node }) => node)])
  const chosen = [...new Set([...suspects, ...agentNames])].filter(name => knownAgents.has(name) && ctx.nodes.has(name))
  return mapParallel(chosen.slice(0, maxNodes - ctx.file.masters.length), maxNodes, async agentName => {
    return [agentName, await captureQueryResultOrError(() => collectNodeEvidence(ctx, agentName))] as const
  })
}

const lowSpaceBytes = 1024 ** 3

/** Returns agents whose disk was full when this command logged in, or nearly full in the last recorded usage. */
async function findAgentsLowOnSpace({ file: clusterFile, atLogin }: ClusterContext): Promise<readonly NodeName[]> {
  const lastFreeSpaceReading = (await freeSpaceHistoryFile.read(process.env, clusterFile.cluster.name)).at(-1)
  const lowSpaceNodes = Object.entries(lastFreeSpaceReading?.free ?? {}).flatMap(([nodeAndMountKey, freeBytes]) => {
    const [nodeName = '', mountPoint = ''] = nodeAndMountKey.split(' ')
    return freeBytes < lowSpaceBytes && /^\/($|var)/.test(mountPoint) ? [nodeName] : []
  })
  const fullDiskNodes = [...(atLogin ?? [])].flatMap(([node, { status }]) => (status.hasFullDisk ? [node] : []))
  return [...fullDiskNodes, ...lowSpaceNodes].filter(node => !clusterFile.masters.some(({ name }) => name === node))
}
