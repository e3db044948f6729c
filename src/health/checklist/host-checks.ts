// Helpers for health checks of hosts. An unreachable host fails one check, not all of them.

import type { NodeCheckProblem } from '../../base/findings.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import type { HostFacts } from '../../cluster/dcos/host-facts.ts'
import { survivesRebootWanted } from '../../cluster/discovery/nodes/boot.ts'
import {
  type AgentGaps,
  combineNodeAnswers,
  evaluateRespondingNodes,
  getSuccessfulAnswerValues,
  withAgentGaps,
} from './combine-answers.ts'
import type { HealthCheck } from './health-check.ts'
import type { HealthCheckDataSource, PerNodeResult } from './health-check-data.ts'

interface HostCheck extends Omit<HealthCheck, 'ask'> {
  /** The text to report if no host has a problem. */
  readonly okText: string
  readonly expected: string
  readonly suggestion: Suggestion
  findProblem(hostFacts: HostFacts, threshold: number, nowMs: number): NodeCheckProblem
}

type HostsQuery = (
  dataSource: HealthCheckDataSource,
) => Promise<{ readonly hosts: readonly PerNodeResult<HostFacts>[] } & AgentGaps>

const defineHostCheck =
  (fetchHostFactAnswers: HostsQuery) =>
  ({ okText, expected, suggestion, findProblem, ...checkFields }: HostCheck): HealthCheck => ({
    ...checkFields,
    suggestion,
    async ask(dataSource, threshold) {
      const { hosts, ...agentGaps } = await fetchHostFactAnswers(dataSource)
      const wording = { observed: okText, expected, suggestion }
      const overallFinding = evaluateRespondingNodes(hosts, wording, runLoginCheckSuggestion, oneHostFacts =>
        findProblem(oneHostFacts, threshold, dataSource.now),
      )
      return withAgentGaps(overallFinding, agentGaps, checkFields.severity)
    },
  })

export const defineMasterHostCheck = defineHostCheck(async ({ inspectMasters }) => ({ hosts: await inspectMasters() }))

/** Defines a check for masters and agents. In a large cluster, only a sample of the agents is checked. */
export const defineMasterAndAgentHostCheck = defineHostCheck(async ({ inspectNodes }) => inspectNodes())

export const runLoginCheckSuggestion = suggest`see why:  dcosctl check hosts-answer`

export const canLogInToNodesHealthCheck: HealthCheck = {
  id: 'hosts-answer',
  title: 'Nodes: dcosctl can log in everywhere',
  category: 'nodes',
  severity: 'error',
  why: "dcosctl can't check a node that it can't log in to. Backups and upgrades need the same login and sudo.",
  source: 'https://docs.d2iq.com/mesosphere/dcos/2.2/installing/production/system-requirements/',
  async ask({ inspectNodes }) {
    const { hosts: hostAnswers, ...agentGaps } = await inspectNodes()
    const sshLoginSuggestion = suggest`log in as dcosctl does, on this host:  ssh NODE sudo true`
    const wording = {
      observed: `${hostAnswers.length} of ${hostAnswers.length} can be reached`,
      expected: 'a login and sudo on every node',
      suggestion: sshLoginSuggestion,
    }
    const overallFinding = combineNodeAnswers(hostAnswers, wording, () => undefined)
    return withAgentGaps(overallFinding, agentGaps, 'error')
  },
}

export const canRunStepsOnNodesHealthCheck: HealthCheck = {
  id: 'steps-run',
  title: 'Nodes: dcosctl can run steps everywhere',
  category: 'nodes',
  severity: 'error',
  why: 'Upgrades, restarts and reinstallations run as transient systemd units. This check tries the part of that which only reads.',
  source: 'https://www.freedesktop.org/software/systemd/man/latest/systemd-run.html',
  async ask({ findStepProblems }) {
    const { problems: nodeAnswers, ...agentGaps } = await findStepProblems()
    const wording = {
      observed: 'systemd answers, and all programs are there',
      expected: 'no error',
      suggestion: suggest`fix that on the node, then try a whole step:  dcosctl upgrade --rehearse`,
    }
    const overallFinding = evaluateRespondingNodes(nodeAnswers, wording, runLoginCheckSuggestion, problem => problem)
    return withAgentGaps(overallFinding, agentGaps, 'error')
  },
}

export const survivesRebootHealthCheck: HealthCheck = {
  id: 'survives-reboot',
  title: 'Nodes: they would come back from a boot',
  category: 'nodes',
  severity: 'warning',
  why: 'A service that was started by hand, or a disk that was mounted by hand, works until the next boot.',
  source: 'https://www.freedesktop.org/software/systemd/man/latest/bootup.html',
  async ask({ inspectBoots }) {
    const { hosts: bootAnswers, ...agentGaps } = await inspectBoots()
    const { suggestion = 'see what starts it, in cloud-init, rc.local or cron' } =
      getSuccessfulAnswerValues(bootAnswers).find(({ problem }) => problem)?.problem ?? {}
    const wording = { expected: survivesRebootWanted, observed: survivesRebootWanted, suggestion }
    const overallFinding = evaluateRespondingNodes(
      bootAnswers,
      wording,
      suggest`see why:  dcosctl status`,
      ({ problem, warning }) => problem?.message ?? (warning && { message: warning, severity: 'note' }),
    )
    return withAgentGaps(overallFinding, agentGaps, 'warning')
  },
}
