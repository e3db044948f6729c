// Checks right before a restore writes that the applications are stopped, and have not run since the plan was made.

import { errorMessage } from '../../../base/errors.ts'
import type { Problem } from '../../../base/findings.ts'
import { mapParallel } from '../../../base/parallel.ts'
import { formatFullList, formatShortList } from '../../../base/text/format.ts'
import { prefixSuggestion, suggest } from '../../../base/text/suggestion.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { NoZookeeperServerError, ZookeeperRefusedError } from '../../../clients/zookeeper/session/errors.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { listMastersWithShell } from '../../../cluster/context/kind.ts'
import { withBatchClient } from '../../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import type { StoppedApplication } from '../../../plan/checks.ts'
import { failVerdict, passVerdict, unknownVerdict } from '../../../plan/verdict.ts'
import { readCurrentMemberZnodeTrees } from '../zookeeper/current-tree.ts'
import type { Application } from './application.ts'
import { knownApplications } from './index.ts'
import { collectApplicationZnodes, readZnodesByPatterns } from './read-znodes.ts'
import { ApplicationZnodeCollector, joinZnodePath, listServers, parseZnodeCounter } from './znodes.ts'

const planAgain = suggest`make a new plan, after:  dcosctl run abandon --reason '…'`

export const applicationsStoppedCheck: GateCheck<'applications-stopped'> = async (
  { applications },
  ctx,
  { signal },
) => {
  const appNames = formatFullList(applications.map(({ name }) => name))
  const expected = `${appNames} stopped`
  try {
    const trees = await readLiveTrees(ctx, applications, signal)
    const [problem] = trees.flatMap(tree => applications.flatMap(application => findProblem(tree, application) ?? []))
    return problem
      ? failVerdict(problem.message, expected, problem.suggestion ?? planAgain)
      : passVerdict(`no server of ${appNames} runs`, expected)
  } catch (error) {
    if (error instanceof ZookeeperRefusedError) {
      const suggestion = prefixSuggestion(`let dcosctl log in; or stop ${appNames}, then ZooKeeper, and `, planAgain)
      return unknownVerdict(errorMessage(error), expected, suggestion)
    }
    if (!(error instanceof NoZookeeperServerError)) throw error
    if (applications.every(({ mayBeUnreadable }) => mayBeUnreadable))
      return passVerdict('ZooKeeper still does not answer; the plan has your word', expected)
    const remedy = prefixSuggestion('start ZooKeeper, or ', planAgain)
    return unknownVerdict(errorMessage(error), expected, remedy)
  }
}

/**
 * Asks ZooKeeper. If it refuses the login, which a whole restore does not need, reads the members' files as the plan did.
 * @returns one tree for each group of members with the same data
 */
async function readLiveTrees(
  ctx: ClusterContext,
  applications: readonly StoppedApplication[],
  signal: AbortSignal,
): Promise<readonly ApplicationZnodeCollector[]> {
  try {
    return [await queryZookeeper(ctx, applications, signal)]
  } catch (error) {
    if (!(error instanceof ZookeeperRefusedError) || listMastersWithShell(ctx).length === 0) throw error
    const { trees: treesPerMemberGroup } = await readCurrentMemberZnodeTrees(ctx)
    if (treesPerMemberGroup.length === 0) throw error
    return mapParallel(treesPerMemberGroup, 1, async ({ dataTree }) => {
      using tree = dataTree
      return await collectApplicationZnodes(tree)
    })
  }
}

function queryZookeeper(
  ctx: ClusterContext,
  applications: readonly StoppedApplication[],
  signal: AbortSignal,
): Promise<ApplicationZnodeCollector> {
  const collectServerZnodes = async (client: BatchClient) => {
    const znodeCollector = new ApplicationZnodeCollector(knownApplications)
    // A client can serve only one walk at a time.
    for (const { id: applicationId, roots } of applications) {
      const application = findApplication(applicationId)
      const znodePatterns = [application?.serverZnodePatterns, application?.mustBeStopped?.startCounter].flatMap(
        pathPattern => pathPattern ?? [],
      )
      await readZnodesByPatterns(client, roots, znodePatterns, znodeCollector)
    }
    return znodeCollector
  }
  return withBatchClient(ctx, collectServerZnodes, { signal })
}

const findApplication = (appId: string): Application | undefined => knownApplications.find(app => app.id === appId)

function findProblem(liveTree: ApplicationZnodeCollector, stoppedApp: StoppedApplication): Problem | undefined {
  const { id, name, roots, startCounters } = stoppedApp
  const application = findApplication(id)
  if (!application) return { message: `this version of dcosctl does not know ${name}`, suggestion: planAgain }
  const startCounterPath = application.mustBeStopped?.startCounter
  const runningServers = [...new Set(roots.flatMap(root => listServers(application, liveTree.get(application, root))))]
  if (runningServers.length > 0)
    return {
      message: `${name} runs: ${formatShortList(runningServers)}`,
      suggestion: startCounterPath
        ? prefixSuggestion(`stop ${name}, and `, planAgain)
        : suggest`stop ${name}, then:  dcosctl run resume`,
    }
  for (const installationRoot of startCounterPath === undefined ? [] : roots) {
    const startCount = parseZnodeCounter(liveTree.get(application, installationRoot).get(startCounterPath ?? '')?.text)
    const counter = startCounters.find(({ path }) => path === joinZnodePath(installationRoot, startCounterPath ?? ''))
    if (counter && startCount !== undefined && !counter.values.includes(startCount))
      return {
        message: `${name} has run since the plan was made: ${counter.path} is ${startCount} now`,
        suggestion: planAgain,
      }
  }
  return undefined
}
