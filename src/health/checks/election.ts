// Basic health checks of masters and members that look healthy now: whether they could lead, and whether their other services stay up.

import { errorMessage } from '../../base/errors.ts'
import type { NodeCheckProblem } from '../../base/findings.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { KeyValues } from '../../cluster/dcos/key-values.ts'
import { buildNodeLogsCommand, dcosUnits } from '../../cluster/dcos/units.ts'
import { renewCertificates } from '../../cluster/discovery/nodes/election-handshakes.ts'
import { type ElectionSurvey, listElectedServices } from '../../cluster/discovery/nodes/election-survey.ts'
import { judgeElection } from '../../cluster/gates/nodes/masters-can-lead.ts'
import { findUnitProblems, isUnitWanted } from '../../cluster/host/other-units.ts'
import { markAllAsRequiringFeature, type WithRequiredClusterFeature } from '../../plan/facts/cluster-kind.ts'
import type { NodeName } from '../../plan/types.ts'
import {
  evaluateRespondingNodes,
  getSuccessfulAnswerValues,
  withAgentGaps,
  withSilentNodes,
} from '../checklist/combine-answers.ts'
import type { HealthCheck } from '../checklist/health-check.ts'
import { runLoginCheckSuggestion } from '../checklist/host-checks.ts'

const mastersCanLeadHealthCheck: HealthCheck = {
  id: 'masters-can-lead',
  title: 'Masters: every one could lead',
  category: 'masters',
  severity: 'error',
  isBasic: true,
  why: 'A master keeps its connections and files open, so a new firewall rule or a folder that it may not write shows only at the next election. The cluster then has no leader.',
  source: 'https://mesos.apache.org/documentation/latest/high-availability/',
  async ask({ ctx, masters, getElection }) {
    const survey = await getElection()
    const { verdict, next, isPartial } = await judgeElection(ctx, survey, {
      masters,
      services: listElectedServices(ctx),
    })
    const { warning, ...electionVerdict } = verdict
    if (warning)
      return {
        ...electionVerdict,
        passed: false,
        severity: 'warning',
        observed: warning,
        suggestion: renewCertificates,
      }
    const silentAgents = survey.agents.filter(agent => survey.errors.has(agent))
    const finding = withAgentGaps({ ...electionVerdict, ...(next && { next }) }, { silentAgents }, 'error')
    if (finding.passed && isPartial) return { ...finding, passed: false, unknown: true, severity: 'note' }

    const silentMasters = masters.filter(master => survey.errors.has(master))
    return withSilentNodes(finding, silentMasters)
  },
}

const membersCanLeadHealthCheck: HealthCheck = {
  ...mastersCanLeadHealthCheck,
  id: 'members-can-lead',
  title: 'Members: all would survive an election',
  category: 'zookeeper',
  why: 'A server keeps its connections and its log open, so a new firewall rule, a changed name, an expired certificate or a folder that it may not write shows only at the next election. The ensemble then has no quorum.',
  source: 'https://zookeeper.apache.org/doc/current/zookeeperAdmin.html',
}

const listMasterReports = (masters: readonly NodeName[], { reports, errors }: ElectionSurvey) =>
  masters.map(node => {
    const report = reports.get(node)
    return report ? { node, value: report.lines } : { node, trouble: errorMessage(errors.get(node)) }
  })

/** Joins the problems of the chosen units. They are unknown only if none is known to fail. */
function describeUnitProblems(report: KeyValues, isChosen: (unit: string) => boolean): NodeCheckProblem {
  const problems = [...findUnitProblems(report)].filter(([unit]) => isChosen(unit))
  if (problems.length === 0) return undefined
  return {
    message: problems.map(([unit, { message }]) => `${unit} ${message}`).join(', '),
    severity: 'error',
    isUnknown: problems.every(([, { isUnknown }]) => isUnknown),
  }
}

const etcdRunsHealthCheck: HealthCheck = {
  id: 'etcd-runs',
  title: 'etcd: it runs on every master, and stays up',
  category: 'masters',
  severity: 'error',
  isBasic: true,
  why: 'Since DC/OS 2.1, Calico keeps its networks in etcd. Mesos and Marathon work without it, so nothing else shows that it crashes.',
  source: 'https://github.com/dcos/dcos/tree/master/packages/etcd',
  async ask({ masters, getElection }) {
    const masterAnswers = listMasterReports(masters, await getElection())
    const findFailingEtcd = (report: KeyValues) => describeUnitProblems(report, unit => unit === dcosUnits.etcd)
    const hasEtcd = getSuccessfulAnswerValues(masterAnswers).some(report => isUnitWanted(report, dcosUnits.etcd))
    const etcdFailingNodes = masterAnswers.flatMap(({ node, value }) => (value && findFailingEtcd(value) ? [node] : []))
    const wording = {
      observed: hasEtcd ? 'it has not crashed or stopped' : 'this cluster has no etcd',
      expected: 'running on every master',
      suggestion: suggest`read its log:  ${buildNodeLogsCommand('etcd', ...etcdFailingNodes)} --since 5m`,
    }
    return evaluateRespondingNodes(masterAnswers, wording, runLoginCheckSuggestion, findFailingEtcd)
  },
}

const servicesRunHealthCheck: HealthCheck = {
  id: 'services-run',
  title: "Masters: DC/OS' other services run",
  category: 'masters',
  severity: 'error',
  isBasic: true,
  why: "Mesos and Marathon look healthy without Admin Router, the DNS, the login service or Metronome, and DC/OS' own checks may pass too. Mask a unit that is not meant to run.",
  source: 'https://docs.d2iq.com/mesosphere/dcos/2.2/overview/architecture/components/',
  async ask({ masters, getElection }) {
    const wording = {
      observed: 'none has crashed or stopped',
      expected: 'running on every master',
      suggestion: suggest`see why:  dcosctl status`,
    }
    const masterAnswers = listMasterReports(masters, await getElection())
    return evaluateRespondingNodes(masterAnswers, wording, runLoginCheckSuggestion, report =>
      describeUnitProblems(report, unit => unit !== dcosUnits.etcd),
    )
  },
}

/** Left out by `status`: they take another root shell on each node, which makes it a third slower. */
export const electionHealthChecks: readonly WithRequiredClusterFeature<HealthCheck>[] = [
  ...markAllAsRequiringFeature('dcos', [mastersCanLeadHealthCheck, etcdRunsHealthCheck, servicesRunHealthCheck]),
  { ...membersCanLeadHealthCheck, needs: 'member-hosts' },
]
