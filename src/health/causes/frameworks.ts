// Diagnosis rules that compare what schedulers believe with what Mesos has.

import { formatShortList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { normalizeServiceName } from '../../cluster/dcos/service-name.ts'
import { buildNodeLogsCommand } from '../../cluster/dcos/units.ts'
import { describeGhostTasks, suggestForGhostTasks } from '../../cluster/discovery/marathon/ghost-tasks.ts'
import { describeDisconnectedMarathon } from '../../cluster/discovery/mesos/frameworks.ts'
import { sanitizeServiceName } from '../../plan/values.ts'
import { getQueryValueIfAnswered } from '../status/cluster-status.ts'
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
    const message = describeDisconnectedMarathon(allFrameworks)
    if (message !== undefined) {
      const next = [suggest`read its log:  ${buildNodeLogsCommand('marathon', marathonLeader)} --since 5m`]
      return openSymptoms.has('frameworks')
        ? [{ nodes: [marathonLeader], message, next, explains: ['frameworks'] }]
        : []
    }
    const lostFrameworkNames = otherFrameworks
      .filter(({ canLaunchTasks, runningTasks, name }) => !canLaunchTasks && (runningTasks > 0 || name === 'metronome'))
      .map(({ name }) => sanitizeServiceName(name))
    if (lostFrameworkNames.length === 0) return []
    return [
      {
        message: `Mesos has lost the scheduler of ${formatShortList(lostFrameworkNames)}. Its tasks keep running, but none is replaced.`,
        next: [
          ...suggestRestoringSchedulers(evidence, lostFrameworkNames),
          suggest`see its state; if it was removed on purpose, clean up after it:  dcosctl frameworks list`,
        ],
      },
    ]
  },
}

export const ghostTasksRule: DiagnosisRule = {
  id: 'tasks-missing',
  find(evidence) {
    const { ghosts } = getQueryValueIfAnswered(evidence.apps) ?? {}
    // Beside a broken service, Marathon lacks updates because of it.
    if (!ghosts || !evidence.frameworks || findSymptoms(evidence).size > 0) return []

    const { marathonLeader } = evidence.frameworks
    return [
      {
        nodes: [marathonLeader],
        message: `${describeGhostTasks(ghosts)}.`,
        next: [suggestForGhostTasks(marathonLeader)],
      },
    ]
  },
}

export const frameworkCauseRules: readonly DiagnosisRule[] = [frameworkDisconnected, ghostTasksRule]
