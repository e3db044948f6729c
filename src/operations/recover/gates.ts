import { formatCount, formatFullList, formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchAppStatuses } from '../../clients/marathon/marathon.ts'
import { isAwaitingReregistration } from '../../clients/mesos/agents.ts'
import { fetchFrameworks } from '../../clients/mesos/frameworks.ts'
import { fetchMesosTasks } from '../../clients/mesos/tasks.ts'
import { buildNodeLogsCommand, suggestUnitRestart } from '../../cluster/dcos/units.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import { fetchAgents, getMesosLeaderClient } from '../../cluster/discovery/mesos/mesos-leader.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { omitFalse } from '../../plan/builders.ts'
import { atThisGate, gateOverrideCommandTemplate } from '../../plan/override.ts'
import { failVerdict, passVerdict } from '../../plan/verdict.ts'
import { fetchKnownTaskIds } from '../restore/zookeeper/apps-restarted-gate.ts'
import { listAnsweringMasters } from './old-masters.ts'

export const agentsReturnedCheck: GateCheck<'agents-returned'> = async ({ agents }, ctx) => {
  const allAgents = (await fetchAgents(ctx)).agents
  const returnedAgentIds = new Set(
    allAgents.filter(agent => !isAwaitingReregistration(agent) && agent.state !== 'not active').map(({ id }) => id),
  )
  const missingAgentNames = agents.filter(({ id }) => !returnedAgentIds.has(id)).map(({ node }) => node)
  const expectedText = `${formatCount(agents.length, 'agent')} with the old ids`
  if (missingAgentNames[0] === undefined) return passVerdict(expectedText, expectedText)
  return {
    passed: false,
    observed: `not back: ${formatShortList(missingAgentNames)}`,
    expected: expectedText,
    suggestion: suggestUnitRestart(missingAgentNames[0], 'agent'),
    ...atThisGate(missingAgentNames.map(node => `${node} is not back`)),
  }
}

export const marathonKnowsTasksCheck: GateCheck<'marathon-knows-tasks'> = async ({ frameworkId }, ctx) => {
  const [allTasks, known] = await Promise.all([getMesosLeaderClient(ctx).then(fetchMesosTasks), fetchKnownTaskIds(ctx)])
  const liveTasks = allTasks.filter(({ framework, hasEnded }) => framework.id === frameworkId && !hasEnded)
  const unknownTaskIds = liveTasks.filter(({ id }) => !known.has(id)).map(({ id }) => id)
  const expected = 'only tasks that the recovered data knows'
  if (unknownTaskIds.length === 0) return passVerdict(`it knows all ${liveTasks.length}`, expected)
  const suggestion = suggest`let Marathon start and end them:  ${gateOverrideCommandTemplate}`
  return {
    passed: false,
    observed: `it would end ${formatShortList(unknownTaskIds)}`,
    expected,
    suggestion,
    ...atThisGate(unknownTaskIds.map(id => `the end of task ${id}`)),
  }
}

export const marathonRecoveredCheck: GateCheck<'marathon-recovered'> = async ({ frameworkId, instances }, ctx) => {
  const { marathon, info } = await findMarathonLeader(ctx)
  const [apps, frameworks] = await Promise.all([
    fetchAppStatuses(marathon),
    getMesosLeaderClient(ctx).then(fetchFrameworks),
  ])
  const marathonFramework = frameworks.find(({ id }) => id === info.frameworkId)
  const otherMarathons = frameworks.filter(
    ({ id, name, state }) => name === marathonFramework?.name && id !== marathonFramework.id && state !== 'removed',
  )
  const runningCount = apps.reduce((taskCountSoFar, app) => taskCountSoFar + app.tasksRunning, 0)
  // Instances above an app's number were being replaced or scaled down, and don't stay.
  const desiredInstanceCount = apps.reduce((instanceCountSoFar, app) => instanceCountSoFar + app.instances, 0)
  const expectedTaskCount = Math.min(instances, desiredInstanceCount)
  const problems = omitFalse(
    frameworkId !== null &&
      info.frameworkId !== frameworkId &&
      `Marathon's framework id is ${info.frameworkId ?? 'none'}`,
    marathonFramework?.state !== 'registered' && 'Marathon has not registered with Mesos',
    otherMarathons.length > 0 && `Mesos has another Marathon: ${formatShortList(otherMarathons.map(({ id }) => id))}`,
    runningCount < expectedTaskCount && `${runningCount} of ${expectedTaskCount} tasks run`,
  )
  const expected = `one Marathon${frameworkId === null ? '' : `, framework ${frameworkId}`}, with ${formatCount(expectedTaskCount, 'task')}`
  if (problems.length === 0)
    return passVerdict(`${formatCount(apps.length, 'app')}, ${formatCount(runningCount, 'task')}`, expected)
  return failVerdict(problems.join('; '), expected, suggest`see why:  ${buildNodeLogsCommand('marathon')}`)
}

export const oldMastersSilentCheck: GateCheck<'old-masters-silent'> = async ({ addresses }, ctx) => {
  const liveAddresses = await listAnsweringMasters(ctx, addresses)
  const expectedText = `no master at ${formatFullList(addresses)}`
  if (liveAddresses.length === 0) return passVerdict('none answers', expectedText)
  const observedText = `a master answers at ${formatFullList(liveAddresses)}`
  return failVerdict(observedText, expectedText, 'shut that machine down for good')
}
