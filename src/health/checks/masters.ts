// Health checks for the masters: their number, Mesos' quorum, restarts, frameworks and overlay logs.

import { type NodeCheckProblem, notMeasuredWarning } from '../../base/findings.ts'
import { formatCount, formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { getOverlayLogRecoveredMetric, type MesosMetrics } from '../../clients/mesos/master-metrics.ts'
import { buildNodeLogsCommand, marathonLogsSuggestion } from '../../cluster/dcos/units.ts'
import { getQuorumSize } from '../../plan/facts/zookeeper-members.ts'
import type { NodeName } from '../../plan/types.ts'
import { failVerdict, passVerdict } from '../../plan/verdict.ts'
import { evaluateRespondingNodes, getSuccessfulAnswerValues } from '../checklist/combine-answers.ts'
import type { HealthCheck } from '../checklist/health-check.ts'

export const masterCountHealthCheck: HealthCheck = {
  id: 'number-of-masters',
  title: 'Masters: there are enough, and an odd number',
  category: 'masters',
  severity: 'error',
  why: 'If a single master fails, the cluster stops. With three, no other master may fail while one is being repaired or upgraded; with five, one may. An even number survives no more failures than one master fewer, and DC/OS does not install it.',
  source: 'https://docs.d2iq.com/mesosphere/dcos/2.2/installing/production/system-requirements/',
  limit: { usual: 5, unit: 'masters' },
  async ask({ masters }, minMasterCount) {
    const expected = `an odd number of masters, at least ${minMasterCount}`
    const observed = formatCount(masters.length, 'master')
    if (masters.length % 2 === 0)
      return failVerdict(observed, expected, 'compare the masters in config.yaml and in the cluster file')
    if (masters.length >= minMasterCount) return passVerdict(observed, expected)
    const suggestion = `plan the next cluster with more masters; if these are enough, set checks.limits.number-of-masters to ${masters.length}`
    return { passed: false, observed, expected, suggestion, severity: 'warning' }
  },
}

export const mesosQuorumHealthCheck: HealthCheck = {
  id: 'mesos-quorum',
  title: 'Mesos: the quorum fits the number of masters',
  category: 'mesos',
  severity: 'error',
  why: "If the quorum is too small and the masters can't reach each other, two leaders can change the cluster's state at the same time.",
  source: 'https://mesos.apache.org/documentation/latest/high-availability/',
  async ask({ masters, fetchFlags }) {
    const expectedQuorum = getQuorumSize(masters.length)
    const actualQuorum = (await fetchFlags()).quorum
    const observed = `quorum ${actualQuorum ?? 'not set'}`
    const expected = `quorum ${expectedQuorum} of ${masters.length} masters`
    if (Number(actualQuorum) === expectedQuorum) return passVerdict(observed, expected)
    return failVerdict(observed, expected, 'compare the masters in config.yaml and in the cluster file')
  },
}

/**
 * The most starts of a Mesos master in 10 minutes that don't count as a crash loop. An operator may restart a master
 * twice.
 */
const maxRecentStarts = 2

export const masterRestartsHealthCheck: HealthCheck = {
  id: 'masters-stay-up',
  title: 'Mesos: no master keeps restarting',
  category: 'mesos',
  severity: 'error',
  why: 'systemd restarts a master that crashes. The master then looks healthy until it crashes again. One restart is a warning, several within 10 minutes are an error.',
  source: 'https://docs.d2iq.com/mesosphere/dcos/2.2/monitoring/performance-monitoring/',
  limit: { usual: 300, unit: 's' },
  async ask({ fetchMetrics, inspectMasters }, limit) {
    const suggestion = suggest`see why it ended:  ${buildNodeLogsCommand('mesosMaster')}`
    const wording = {
      observed: `all run for more than ${limit} s`,
      expected: `running for at least ${limit} s`,
      suggestion,
    }
    const [mesosMetricsAnswers, hostAnswers] = await Promise.all([fetchMetrics(), inspectMasters()])
    const startsOn = new Map(hostAnswers.map(host => [host.node, 'value' in host ? host.value.mesosStarts : undefined]))
    const findProblem = (masterMetrics: MesosMetrics, masterName: NodeName): NodeCheckProblem => {
      const recentStartCount = startsOn.get(masterName) ?? 0
      if (recentStartCount > maxRecentStarts) return `started ${recentStartCount} times in 10 minutes`
      const uptime = masterMetrics['master/uptime_secs']
      if (uptime === undefined) return notMeasuredWarning('how long it has been running')
      return uptime < limit ? { message: `running for only ${Math.round(uptime)} s`, severity: 'warning' } : undefined
    }
    return evaluateRespondingNodes(mesosMetricsAnswers, wording, 'dcosctl check one-mesos-leader', findProblem)
  },
}

export const frameworksConnectedHealthCheck: HealthCheck = {
  id: 'frameworks-connected',
  title: 'Mesos: every framework is connected',
  category: 'mesos',
  severity: 'error',
  why: 'The tasks of a disconnected framework keep running, but nobody replaces those that end. This is an error for Marathon, and a warning for other frameworks.',
  source: 'https://mesos.apache.org/documentation/latest/monitoring/',
  async ask({ fetchSummary }) {
    const lostFrameworks = (await fetchSummary()).frameworks.flatMap(({ name, canLaunchTasks }) =>
      canLaunchTasks ? [] : [name],
    )
    const expected = 'no framework disconnected or inactive'
    if (lostFrameworks.length === 0) return passVerdict('all are connected', expected)
    const observed = `not connected: ${formatShortList(lostFrameworks)}`
    if (lostFrameworks.includes('marathon')) return failVerdict(observed, expected, marathonLogsSuggestion)
    const suggestion = suggest`see why its scheduler does not run; if it was removed, clean up after it:  dcosctl frameworks list`
    return { passed: false, observed, expected, suggestion, severity: 'warning' }
  },
}

export const overlayLogRecoveredHealthCheck: HealthCheck = {
  id: 'overlay-recovered',
  title: 'Mesos: overlay logs recovered',
  category: 'mesos',
  severity: 'error',
  why: 'Without this log, new agents get no subnet of the overlay network, and their containers do not start.',
  source: 'https://github.com/dcos/dcos-mesos-modules/blob/master/overlay/master.cpp',
  async ask({ fetchMetrics }) {
    const suggestion = suggest`see what it waits for:  ${buildNodeLogsCommand('mesosMaster')} --since 24h | grep overlay`
    const mesosMetricsAnswers = await fetchMetrics()
    const expected = 'recovered on every master'
    // Without the overlay module no master has the metric. With it, every master must have it.
    const hasOverlayModule = getSuccessfulAnswerValues(mesosMetricsAnswers).some(
      masterMetrics => getOverlayLogRecoveredMetric(masterMetrics) !== undefined,
    )
    const wording = {
      observed: hasOverlayModule ? expected : 'this cluster has no overlay network',
      expected,
      suggestion,
    }
    return evaluateRespondingNodes(mesosMetricsAnswers, wording, 'dcosctl check one-mesos-leader', metrics => {
      if (!hasOverlayModule || getOverlayLogRecoveredMetric(metrics) === 1) return undefined
      return getOverlayLogRecoveredMetric(metrics) === 0 ? 'not recovered' : notMeasuredWarning('if it has recovered')
    })
  },
}
