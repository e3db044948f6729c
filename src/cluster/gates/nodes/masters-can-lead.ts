// Checks that each master or member could lead. Open connections and open files hide until the next election that it can't.

import { errorMessage, findErrorSuggestion } from '../../../base/errors.ts'
import { formatCount } from '../../../base/text/format.ts'
import { type Suggestion, uniqueSuggestions } from '../../../base/text/suggestion.ts'
import { UnexpectedResponseError } from '../../../clients/http/service.ts'
import type { CheckVerdict, NodeName } from '../../../plan/types.ts'
import { failVerdict, passVerdict, unknownVerdict } from '../../../plan/verdict.ts'
import { oncePerContext } from '../../context/cache.ts'
import { type ClusterContext, listMasterNames } from '../../context/cluster-context.ts'
import { getMasterOrMemberNoun } from '../../context/kind.ts'
import { tryHandshakes } from '../../discovery/nodes/election-handshakes.ts'
import {
  type ElectionScope,
  findElectionProblems,
  findSurveyGaps,
  isRunning,
} from '../../discovery/nodes/election-problems.ts'
import { type ElectionSurvey, listElectedServices, surveyElection } from '../../discovery/nodes/election-survey.ts'
import { provesServiceDown } from '../../discovery/outage.ts'
import { fetchZookeeperState } from '../../discovery/zookeeper/zookeeper-server.ts'
import type { GateCheck } from '../checker.ts'

const describeWanted = (ctx: ClusterContext): string =>
  `${getMasterOrMemberNoun(ctx)}s that can be reached, and can write their data`

/**
 * A gate that has passed is asked again and again while its neighbours wait. It repeats its answer for this long,
 * since each survey runs a script on up to 55 nodes, and leaves lines in ZooKeeper's log.
 */
const maxPassAgeMs = 20_000

/** Once the whole sample has passed, a few agents show whether a master's side has changed since. */
const maxAgentsAfterPass = 3

const getMemory = oncePerContext((): { lastPass?: { check: object; timeMs: number; verdict: CheckVerdict } } => ({}))

const isZookeeperDown = (ctx: ClusterContext, node: NodeName): Promise<boolean> =>
  fetchZookeeperState(ctx, node).then(() => false, provesServiceDown)

export const mastersCanLeadCheck: GateCheck<'masters-can-lead'> = async (check, ctx, { isRetry }) => {
  const cachedPass = getMemory(ctx).lastPass
  if (cachedPass?.check === check && performance.now() - cachedPass.timeMs < maxPassAgeMs) return cachedPass.verdict
  const { masters = listMasterNames(ctx), stopping } = check
  const startedAtMs = performance.now()
  const [survey, isStoppingZkDown] = await Promise.all([
    surveyElection(ctx, cachedPass && maxAgentsAfterPass),
    // One late answer proves nothing.
    stopping !== undefined && isZookeeperDown(ctx, stopping).then(isDown => isDown && isZookeeperDown(ctx, stopping)),
  ])
  // A service that is down already causes no election, and the step may be what starts it again.
  const services = listElectedServices(ctx)
    .filter(electedService => electedService !== 'zookeeper' || !isStoppingZkDown)
    .filter(service => stopping === undefined || survey.errors.has(stopping) || isRunning(survey, stopping, service))
  if (services.length === 0) return passVerdict(`${stopping} is down already`, describeWanted(ctx))

  const scope = { masters, services, restarting: stopping }
  const { verdict: judged } = await judgeElection(ctx, survey, scope)
  if (!judged.passed) return judged
  const { down, untried } = findSurveyGaps(survey, scope)
  const gaps = survey.hasMesos ? [...down, ...untried] : []
  const warnings = [judged.warning ?? [], gaps.map(gap => `election not fully tried: ${gap}`)].flat()
  const verdict = { ...judged, ...(warnings.length > 0 && { warning: warnings.join('; ') }) }
  for (const masterName of masters) {
    const mayMesosHang = isRetry && masterName === stopping
    const error = survey.errors.get(masterName) ?? (mayMesosHang ? undefined : findFlagsOutage(survey, masterName))
    if (error) return describeSilentMaster(ctx, masterName, error)
  }
  getMemory(ctx).lastPass = { check, timeMs: startedAtMs, verdict }
  return verdict
}

interface ElectionJudgement {
  readonly verdict: CheckVerdict
  /** The remedies of all problems. */
  readonly next?: readonly Suggestion[]
  /** No problem was found, but some tests could not run. */
  readonly isPartial?: boolean
}

/** Judges the masters that answer. */
export async function judgeElection(
  ctx: ClusterContext,
  survey: ElectionSurvey,
  electionScope: ElectionScope,
): Promise<ElectionJudgement> {
  const answeringMasters = electionScope.masters.filter(masterName => survey.reports.has(masterName))
  const [firstMaster = ''] = electionScope.masters
  if (answeringMasters.length === 0)
    return { verdict: describeSilentMaster(ctx, firstMaster, survey.errors.get(firstMaster)) }
  const expected = describeWanted(ctx)
  const otherProblems = await findElectionProblems(ctx, survey, electionScope)
  const tls = otherProblems.length === 0 ? await tryHandshakes(ctx, survey, electionScope) : undefined
  const problems = tls?.problems ?? otherProblems
  const next = uniqueSuggestions(problems.flatMap(({ suggestion }) => suggestion ?? []))
  const [remedy] = next
  const problemText = problems.map(({ message }) => message).join('; ')
  if (problems.length > 0) return { verdict: failVerdict(problemText, expected, remedy), next }
  const answeringAgents = survey.agents.filter(agentName => survey.reports.has(agentName))
  const triedText = `tried on ${formatCount(answeringMasters.length, getMasterOrMemberNoun(ctx))}${survey.hasMesos ? ` and ${formatCount(answeringAgents.length, 'agent')}` : ''}`
  const gaps = findSurveyGaps(survey, electionScope)
  const untried = [...gaps.untried, ...(tls?.gaps ?? [])]
  const observed = [triedText, gaps.down, untried, survey.note ?? []].flat().join('; ')
  const warning = tls?.warnings.join('; ')
  return { verdict: passVerdict(observed, expected, warning), isPartial: untried.length > 0 }
}

/** Returns why a running Mesos master was not reached. One that answers, but wants a login, is only mentioned. */
function findFlagsOutage(survey: ElectionSurvey, masterName: NodeName): unknown {
  const error = survey.masters.find(({ name }) => name === masterName)?.flagsError
  return error instanceof UnexpectedResponseError || !isRunning(survey, masterName, 'mesos') ? undefined : error
}

function describeSilentMaster(ctx: ClusterContext, masterName: NodeName, error: unknown): CheckVerdict {
  const suggestion = findErrorSuggestion(error)
  const observed = `${masterName} can't be checked: ${errorMessage(error).replace(/\.$/, '')}`
  return unknownVerdict(observed, describeWanted(ctx), suggestion)
}
