// Diagnosis rules that compare what schedulers believe with what Mesos has.

import { formatCount, formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { buildNodeLogsCommand } from '../../cluster/dcos/units.ts'
import { describeDisconnectedMarathon, type RegisteredFrameworks } from '../../cluster/discovery/frameworks.ts'
import { sanitizeServiceName } from '../../plan/values.ts'
import { type AppsSummary, getQueryValueIfAnswered } from '../status/cluster-status.ts'
import type { CauseFoundByRule, DiagnosisRule } from './cause.ts'
import { findSymptoms } from './symptoms.ts'

/** Mesos lists removed services for weeks, so a framework without tasks counts only if it is part of DC/OS. */
const frameworkDisconnected: DiagnosisRule = {
  id: 'framework-disconnected',
  find({ frameworks: allFrameworks }, openSymptoms): readonly CauseFoundByRule[] {
    if (!allFrameworks) return []
    const { marathonLeader, otherFrameworks } = allFrameworks
    const says = describeDisconnectedMarathon(allFrameworks)
    if (says !== undefined) {
      const next = [suggest`read its log:  ${buildNodeLogsCommand('marathon', marathonLeader)} --since 5m`]
      return openSymptoms.has('frameworks') ? [{ nodes: [marathonLeader], says, next, explains: ['frameworks'] }] : []
    }
    const lostFrameworkNames = otherFrameworks
      .filter(({ canLaunchTasks, runningTasks, name }) => !canLaunchTasks && (runningTasks > 0 || name === 'metronome'))
      .map(({ name }) => sanitizeServiceName(name))
    if (lostFrameworkNames.length === 0) return []
    return [
      {
        says: `Mesos has lost the scheduler of ${formatShortList(lostFrameworkNames)}. Its tasks keep running, but none is replaced.`,
        next: [suggest`see its state; if it was removed, clean up after it:  dcosctl frameworks list`],
      },
    ]
  },
}

/** Returns the number of tasks that Marathon calls running although Mesos does not have them. */
export const countGhostTasks = (apps: AppsSummary | undefined, frameworks: RegisteredFrameworks | undefined): number =>
  frameworks?.marathon && apps?.deploying.deployments === 0
    ? Math.max(0, (apps.runningTasks ?? 0) - frameworks.marathon.runningTasks)
    : 0

const ghostTasks: DiagnosisRule = {
  id: 'tasks-missing',
  find(evidence) {
    const { apps, frameworks: registeredFrameworks } = evidence
    const tasksNotInMesosCount = countGhostTasks(getQueryValueIfAnswered(apps), registeredFrameworks)
    // After a change of leader, Mesos does not know the tasks of agents that have not returned yet.
    if (!registeredFrameworks || tasksNotInMesosCount === 0 || findSymptoms(evidence).size > 0) return []
    const marathonLeaderNode = registeredFrameworks.marathonLeader
    return [
      {
        nodes: [marathonLeaderNode],
        says: `Marathon counts ${formatCount(tasksNotInMesosCount, 'running task')} that Mesos does not have, and so replaces none of them.`,
        next: [
          suggest`if that lasts, restart it, so that it asks Mesos again:  dcosctl node restart ${marathonLeaderNode} --reason '…'`,
        ],
      },
    ]
  },
}

export const frameworkCauseRules: readonly DiagnosisRule[] = [frameworkDisconnected, ghostTasks]
