// The gate that runs trial starts, and what a plan says about them beforehand.

import { Readable } from 'node:stream'
import { errorMessage } from '../../../base/errors.ts'
import { readScript, withVariables } from '../../../base/shell/script.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { suggest, suggestAbandoningRun } from '../../../base/text/suggestion.ts'
import type { Host } from '../../../clients/ssh/host.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import { uploadInChunks } from '../../../cluster/context/upload-chunks.ts'
import { fetchZookeeperState } from '../../../cluster/discovery/zookeeper-server.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import type { MemberTrial } from '../../../plan/actions/member.ts'
import { type KeyNote, type Note, stopNote } from '../../../plan/notes.ts'
import { gateOverrideCommandTemplate } from '../../../plan/override.ts'
import type { CheckVerdict, NodeName } from '../../../plan/types.ts'
import { loadArchive } from '../archive.ts'
import { listKeptPaths } from '../gates.ts'
import { isMemberDown } from '../order.ts'
import { buildSwitchScript, buildUnpackScript } from '../program-scripts.ts'
import { buildChangeSettingsScript, buildEditSettingsScript } from '../server-scripts.ts'
import { findLogbackOptions } from '../server-traits.ts'
import { inspectHostForTrial } from './inspect-host.ts'
import { folderInTrial } from './sandbox.ts'
import { hasLoginsBetweenMembers, type TrialResult, tryStart } from './try-start.ts'

const makeNewFoldersScript = readScript(import.meta, 'scripts/make-new-folders.sh')

/** The memory for the files of all members together, where the temporary folder has no room for them. */
const maxBytes = 2 * 1024 * 1024 * 1024

/** Trials that take longer are left out. The gate allows more. */
const maxTrialMinutes = 20

export const membersCanStartCheck: GateCheck<'members-can-start'> = async ({ members: memberTrials }, ctx, signal) => {
  const trialResults = await Promise.all(
    memberTrials.map(async memberTrial => ({
      node: memberTrial.node,
      ...(await tryMember(ctx, memberTrial, maxBytes / memberTrials.length, signal)),
    })),
  )
  const overallVerdict = judgeTrials(trialResults)
  const hasFailure = trialResults.some(({ kind }) => kind === 'failed')
  if (!hasFailure || !memberTrials.some(({ changes }) => changes)) return overallVerdict
  return { ...overallVerdict, remedy: suggestAbandoningRun('to try other values, end this run:') }
}

async function tryMember(
  ctx: ClusterContext,
  memberTrial: MemberTrial,
  maxDataBytes: number,
  signal: AbortSignal,
): Promise<TrialResult> {
  const { node, programs, beforeBoot = false, newFolders = [] } = memberTrial
  const isDown = await isMemberDown(ctx, node)
  const live = isDown ? undefined : await fetchZookeeperState(ctx, node).catch(() => undefined)
  // Nothing may keep a member down, unless other programs would serve less than its files hold.
  const leftOutResult = { kind: 'left-out', reason: 'it does not serve anyway' } as const
  if (isDown && !programs) return leftOutResult
  const timeoutSignal = AbortSignal.timeout(maxTrialMinutes * 60_000)
  const listChanges = (host: Host, trialFolder: string) => prepareChanges(ctx, memberTrial, host, trialFolder, signal)
  try {
    const trialRequest = { node, liveState: live, listChanges, hasOtherPrograms: programs !== undefined, maxDataBytes }
    const trialResult = await tryStart(
      ctx,
      { ...trialRequest, beforeBoot, newFolders },
      AbortSignal.any([signal, timeoutSignal]),
    )
    const isNoReasonToStayDown =
      trialResult.kind === 'failed' ? !trialResult.losesData : trialResult.kind === 'cut-short'
    return isDown && isNoReasonToStayDown ? leftOutResult : trialResult
  } catch (error) {
    if (timeoutSignal.aborted) return { kind: 'left-out', reason: `it took more than ${maxTrialMinutes} min` }
    throw error
  }
}

/** Returns the scripts of the run's own steps. In a rehearsal, nobody has brought the archive yet. */
async function prepareChanges(
  ctx: ClusterContext,
  {
    node,
    changes,
    newFolders,
    lines = [],
    logback: needsLogback = false,
    programs: programSwitch,
    archive,
  }: MemberTrial,
  host: Host,
  trialFolder: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { config: cfgPath, runAs: user } = getEnsembleMember(ctx, node)
  const logTarget = needsLogback && (await findLogbackOptions(ctx, node))
  const scripts = lines.length > 0 || logTarget ? [buildEditSettingsScript(cfgPath, 'add', lines, logTarget)] : []
  if (changes) scripts.push(buildChangeSettingsScript(cfgPath, changes))
  if (newFolders) scripts.push(withVariables(makeNewFoldersScript, { user, folders: newFolders.join('\n') }))
  if (!programSwitch) return scripts
  if (archive) {
    const archiveBuffer = await loadArchive(ctx, archive, programSwitch.to.version)
    await uploadInChunks(
      [{ host: async () => host, runAs: 'root', path: `${trialFolder}/archive` }],
      Readable.from([archiveBuffer]),
      signal,
    )
    const unpackOptions = { archivePath: `${folderInTrial}/archive`, sha512: archive.sha512 }
    scripts.push(buildUnpackScript(programSwitch, listKeptPaths(ctx, node), unpackOptions))
  }
  return [...scripts, buildSwitchScript(programSwitch)]
}

/** Members with the same text share it. */
const mergeTexts = (texts: readonly (readonly [NodeName, string])[], format: (nodes: string, text: string) => string) =>
  [...Map.groupBy(texts, ([, sharedText]) => sharedText)].map(([text, sameTextPairs]) =>
    format(formatFullList(sameTextPairs.map(([node]) => node)), text),
  )

export function judgeTrials(trialResults: readonly (TrialResult & { readonly node: NodeName })[]): CheckVerdict {
  const expectedText = 'servers that come back'
  const listNodeReasonPairs = (resultKind: 'failed' | 'left-out' | 'cut-short') =>
    trialResults.flatMap(result => (result.kind === resultKind ? [[result.node, result.reason] as const] : []))
  const failures = listNodeReasonPairs('failed')
  const cutShort = listNodeReasonPairs('cut-short')
  if (failures.length > 0 || cutShort.length > 0)
    return {
      well: false,
      saw: [
        ...mergeTexts(failures, (nodesText, reason) => `in a trial on ${nodesText}, the server ${reason}`),
        ...mergeTexts(cutShort, (nodesText, reason) => `the trial on ${nodesText} ended without a result: ${reason}`),
      ].join('; '),
      wanted: expectedText,
      remedy:
        failures.length > 0
          ? 'the live servers still run; fix what the trial names, in their Java, programs, settings or data'
          : suggest`the live servers still run, and a resume tries again; or go on without that trial:  ${gateOverrideCommandTemplate}`,
      // To go on without a trial is not to accept one that fails.
      affected: [...failures.map(([node]) => node), ...cutShort.map(([node]) => `${node} untried`)],
    }
  const passedTrials = trialResults.filter(trialResult => trialResult.kind === 'passed')
  const untriedNodeAspects = passedTrials.flatMap(({ node, untried }) => untried.map(aspect => [node, aspect] as const))
  const triedNotes = passedTrials.length > 0 ? [`tried on ${formatFullList(passedTrials.map(({ node }) => node))}`] : []
  const untriedNotes = [
    ...mergeTexts(untriedNodeAspects, (nodesText, untriedAspect) => `not tried on ${nodesText}: ${untriedAspect}`),
    ...mergeTexts(listNodeReasonPairs('left-out'), (nodesText, reason) => `not tried on ${nodesText}: ${reason}`),
  ]
  return {
    well: true,
    saw: [...triedNotes, ...untriedNotes].join('; '),
    wanted: expectedText,
    ...(untriedNotes.length > 0 && { warning: untriedNotes.join('; ') }),
  }
}

/** Returns a plan's notes on the members whose hosts can have no trial now, and on what stays untried. */
export async function describeLeftOutTrials(
  ctx: ClusterContext,
  candidates: readonly NodeName[],
): Promise<readonly Note[]> {
  const skipReasonsPerNode = await Promise.all(
    candidates.map(async node => {
      const trialSkipReason = await inspectHostForTrial(ctx, node).then(({ skipReason }) => skipReason, errorMessage)
      return trialSkipReason === undefined ? [] : [[node, trialSkipReason.replace(/\.$/, '')] as const]
    }),
  )
  return [
    ...mergeTexts(skipReasonsPerNode.flat(), (names, reason) => `The trial start is left out on ${names}: ${reason}.`),
    ...(await describeUntriedLogins(ctx, candidates)),
  ]
}

/** The leader stops last, so in any other run a follower has logged in again before. */
async function describeUntriedLogins(
  ctx: ClusterContext,
  [node, ...others]: readonly NodeName[],
): Promise<readonly KeyNote[]> {
  const setup = ctx.setupAtLogin?.get(node ?? '')
  if (!node || others.length > 0 || !setup || !hasLoginsBetweenMembers(setup)) return []
  if ((await fetchZookeeperState(ctx, node).catch(() => undefined))?.mode !== 'leader') return []
  return [
    stopNote(
      `The logins between the members are not tried before ${node}, the leader, stops. To try them, restart a follower first.`,
    ),
  ]
}
