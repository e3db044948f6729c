// Helpers for health checks of hosts. An unreachable host fails one check, not all of them.

import type { NodeCheckProblem } from '../base/findings.ts'
import { type Suggestion, suggest } from '../base/text/suggestion.ts'
import type { HostFacts } from '../cluster/dcos/host-facts.ts'
import { survivesRebootTexts } from '../cluster/discovery/boot.ts'
import { combineNodeAnswers, evaluateRespondingNodes } from './answers.ts'
import type { HealthCheck, HealthFinding } from './health-check.ts'
import type { HealthCheckDataSource, PerNodeResult } from './health-check-data.ts'

interface HostCheck extends Omit<HealthCheck, 'ask'> {
  /** The text to report if no host has a problem. */
  readonly okText: string
  readonly wanted: string
  readonly remedy: Suggestion
  findProblem(hostFacts: HostFacts, threshold: number, nowMs: number): NodeCheckProblem
}

type HostsQuery = (
  dataSource: HealthCheckDataSource,
) => Promise<{ readonly hosts: readonly PerNodeResult<HostFacts>[]; readonly rest?: string }>

const defineHostCheck =
  (fetchHostFactAnswers: HostsQuery) =>
  ({ okText, wanted, remedy, findProblem, ...checkFields }: HostCheck): HealthCheck => ({
    ...checkFields,
    remedy,
    async ask(dataSource, threshold) {
      const { hosts, rest } = await fetchHostFactAnswers(dataSource)
      const findingTexts = { saw: okText, wanted, remedy }
      const finding = evaluateRespondingNodes(hosts, findingTexts, runLoginCheckSuggestion, hostFacts =>
        findProblem(hostFacts, threshold, dataSource.now),
      )
      return appendSkippedNote(finding, rest)
    },
  })

export const defineMasterHostCheck = defineHostCheck(async ({ masterHosts }) => ({ hosts: await masterHosts() }))

/** Defines a check for masters and agents. In a large cluster, only a sample of the agents is checked. */
export const defineMasterAndAgentHostCheck = defineHostCheck(async ({ nodeHosts }) => nodeHosts())

const appendSkippedNote = (finding: HealthFinding, skippedAgentsNote: string | undefined): HealthFinding =>
  skippedAgentsNote === undefined ? finding : { ...finding, saw: `${finding.saw}; ${skippedAgentsNote}` }

export const runLoginCheckSuggestion = suggest`see why:  dcosctl check hosts-answer`

export const canLogInToNodesHealthCheck: HealthCheck = {
  id: 'hosts-answer',
  title: 'Nodes: dcosctl can log in everywhere',
  category: 'nodes',
  severity: 'error',
  why: "dcosctl can't check a node that it can't log in to. Backups and upgrades need the same login and sudo.",
  source: 'https://docs.d2iq.com/mesosphere/dcos/2.2/installing/production/system-requirements/',
  async ask({ nodeHosts }) {
    const { hosts, rest } = await nodeHosts()
    const sshLoginSuggestion = suggest`log in as dcosctl does, on this host:  ssh NODE sudo true`
    const findingTexts = {
      saw: `${hosts.length} of ${hosts.length} can be reached`,
      wanted: 'a login and sudo on every node',
      remedy: sshLoginSuggestion,
    }
    const finding = combineNodeAnswers(hosts, findingTexts, () => undefined)
    return appendSkippedNote(finding, rest)
  },
}

export const canRunStepsOnNodesHealthCheck: HealthCheck = {
  id: 'steps-run',
  title: 'Nodes: dcosctl can run steps everywhere',
  category: 'nodes',
  severity: 'error',
  why: 'Upgrades, restarts and reinstallations run as transient systemd units. This check tries the part of that which only reads.',
  source: 'https://www.freedesktop.org/software/systemd/man/latest/systemd-run.html',
  async ask({ stepProblems }) {
    const { problems, rest } = await stepProblems()
    const findingTexts = {
      saw: 'systemd answers, and all programs are there',
      wanted: 'no error',
      remedy: suggest`fix that on the node, then try a whole step:  dcosctl upgrade --rehearse`,
    }
    const finding = evaluateRespondingNodes(problems, findingTexts, runLoginCheckSuggestion, problem => problem)
    return appendSkippedNote(finding, rest)
  },
}

export const survivesRebootHealthCheck: HealthCheck = {
  id: 'survives-reboot',
  title: 'Nodes: they would come back from a boot',
  category: 'nodes',
  severity: 'warning',
  why: 'A service that was started by hand, or a disk that was mounted by hand, works until the next boot.',
  source: 'https://www.freedesktop.org/software/systemd/man/latest/bootup.html',
  async ask({ bootFacts }) {
    const { hosts, rest } = await bootFacts()
    const findingTexts = { ...survivesRebootTexts, saw: survivesRebootTexts.wanted }
    const finding = evaluateRespondingNodes(
      hosts,
      findingTexts,
      suggest`see why:  dcosctl status`,
      ({ problem }) => problem,
    )
    return appendSkippedNote(finding, rest)
  },
}
