// Diagnosis rules that compare what schedulers believe with what Mesos has.

import { formatCount, formatShortList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { normalizeServiceName } from '../../cluster/dcos/service-name.ts'
import { buildNodeLogsCommand } from '../../cluster/dcos/units.ts'
import { describeDisconnectedMarathon, type RegisteredFrameworks } from '../../cluster/discovery/frameworks.ts'
import { sanitizeServiceName } from '../../plan/values.ts'
import { type AppsSummary, getQueryValueIfAnswered } from '../status/cluster-status.ts'
import type { CauseFoundByRule, ClusterEvidence, DiagnosisRule } from './cause.ts'
import { findSymptoms } from './symptoms.ts'

/** An SDK service keeps its znodes and volumes when the app of its scheduler is deleted, so it needs only that app back. */
function suggestRestoringSchedulers(
  { apps, backup, volumes }: ClusterEvidence,
  names: readonly string[],
): Suggestion[] {
  const live = getQueryValueIfAnswered(apps)
  const { apps: newest, appsBefore } = getQueryValueIfAnswered(backup) ?? {}
  if (!live || !newest || newest.cannotRestore?.includes('path')) return []
  const source = [newest, appsBefore].find(candidate => candidate && candidate.count > live.all)?.backup ?? 'BACKUP'
  const isAmong = (name: string, list: readonly string[] = []) =>
    list.map(normalizeServiceName).includes(normalizeServiceName(name))
  return (volumes?.sdkServices ?? [])
    .filter(service => isAmong(service, names) && !isAmong(service, live.schedulers))
    .slice(0, 3)
    .map(
      service =>
        suggest`its app is gone; bring it back with its volumes, from a backup that has it:  dcosctl restore ${source} --only ${`service:/${service}`}`,
    )
}

/** Mesos lists removed services for weeks, so a framework without tasks counts only if it is part of DC/OS. */
const frameworkDisconnected: DiagnosisRule = {
  id: 'framework-disconnected',
  find(evidence, openSymptoms): readonly CauseFoundByRule[] {
    const { frameworks: allFrameworks } = evidence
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
        next: [
          ...suggestRestoringSchedulers(evidence, lostFrameworkNames),
          suggest`see its state; if it was removed on purpose, clean up after it:  dcosctl frameworks list`,
        ],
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
