// Checks right before a restore writes that the applications are stopped, and have not run since the plan was made.

import { errorMessage } from '../../../base/errors.ts'
import { formatFullList, formatShortList } from '../../../base/text/format-list.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { NoZookeeperServerError, ZookeeperRefusedError } from '../../../clients/zookeeper/session/errors.ts'
import { withBatchClient } from '../../../cluster/discovery/zookeeper-batch-client.ts'
import type { GateCheck } from '../../../cluster/gates/checker.ts'
import type { StoppedApplication } from '../../../plan/checks.ts'
import type { CheckVerdict } from '../../../plan/types.ts'
import { knownApplications } from './index.ts'
import { readZnodesByPatterns } from './read-znodes.ts'
import { ApplicationZnodeCollector, joinZnodePath, listServers, parseZnodeCounter } from './znodes.ts'

type Problem = Pick<CheckVerdict, 'saw'> & { readonly remedy: string }

const planAgain = 'make a new plan, after:  dcosctl run abandon'

export const applicationsStoppedCheck: GateCheck<'applications-stopped'> = async ({ applications }, ctx, signal) => {
  const names = formatFullList(applications.map(({ name }) => name))
  const wanted = `${names} stopped`
  try {
    const problem = await withBatchClient(ctx, pipe => findFirstProblem(pipe, applications), { signal })
    return problem ? { well: false, wanted, ...problem } : { well: true, wanted, saw: `no server of ${names} runs` }
  } catch (error) {
    if (error instanceof ZookeeperRefusedError) {
      const remedy = `let dcosctl log in; or stop ${names}, then ZooKeeper, and ${planAgain}`
      return { well: false, unknown: true, wanted, saw: errorMessage(error), remedy }
    }
    if (!(error instanceof NoZookeeperServerError)) throw error
    return applications.every(({ mayBeUnreadable }) => mayBeUnreadable)
      ? { well: true, wanted, saw: 'ZooKeeper still does not answer; the plan has your word' }
      : { well: false, unknown: true, wanted, saw: errorMessage(error), remedy: `start ZooKeeper, or ${planAgain}` }
  }
}

/** Asks one after the other, because a client can serve only one walk at a time. */
async function findFirstProblem(pipe: BatchClient, all: readonly StoppedApplication[]): Promise<Problem | undefined> {
  for (const application of all) {
    const problem = await findProblem(pipe, application)
    if (problem) return problem
  }
  return undefined
}

async function findProblem(pipe: BatchClient, stopped: StoppedApplication): Promise<Problem | undefined> {
  const { id, name, roots, startCounters } = stopped
  const application = knownApplications.find(known => known.id === id)
  if (!application) return { saw: `this version of dcosctl does not know ${name}`, remedy: planAgain }
  const counter = application.mustBeStopped?.startCounter
  const live = new ApplicationZnodeCollector([application])
  await readZnodesByPatterns(pipe, roots, [application.serverZnodes, ...(counter ? [counter] : [])], live)
  const servers = [...new Set(roots.flatMap(root => listServers(application, live.get(application, root))))]
  if (servers.length > 0)
    return {
      saw: `${name} runs: ${formatShortList(servers)}`,
      remedy: counter ? `stop ${name}, and ${planAgain}` : `stop ${name}, then:  dcosctl run resume`,
    }
  for (const root of counter === undefined ? [] : roots) {
    const value = parseZnodeCounter(live.get(application, root).get(counter ?? '')?.text)
    const planned = startCounters.find(({ path }) => path === joinZnodePath(root, counter ?? ''))
    if (planned && value !== undefined && !planned.values.includes(value))
      return { saw: `${name} has run since the plan was made: ${planned.path} is ${value} now`, remedy: planAgain }
  }
  return undefined
}
