// Helpers for health checks of hosts. An unreachable host fails one check, not all of them.
import type { Complaint } from '../base/complaint.ts'
import type { NodeHost } from '../cluster/dcos/node-host.ts'
import { combineAnswers, onAnswering } from './answers.ts'
import type { Finding, HealthCheck } from './health-check.ts'
import type { Observed, OfNode } from './observed.ts'

interface HostCheck extends Omit<HealthCheck, 'ask'> {
  /** The text to report if no host has a problem. */
  readonly saw: string
  readonly wanted: string
  readonly remedy: string
  complaint(host: NodeHost, limit: number, now: number): Complaint
}

type Hosts = (cluster: Observed) => Promise<{ readonly hosts: readonly OfNode<NodeHost>[]; readonly rest?: string }>

const onHosts =
  (hostsOf: Hosts) =>
  ({ saw, wanted, remedy, complaint, ...check }: HostCheck): HealthCheck => ({
    ...check,
    remedy,
    async ask(cluster, limit) {
      const { hosts, rest } = await hostsOf(cluster)
      const words = { saw, wanted, remedy }
      return withRest(
        onAnswering(hosts, words, askWhy, host => complaint(host, limit, cluster.now)),
        rest,
      )
    },
  })

export const onMasters = onHosts(async ({ masterHosts }) => ({ hosts: await masterHosts() }))

/** Defines a check for masters and agents. In a large cluster, only a sample of the agents is checked. */
export const onAllNodes = onHosts(async ({ nodeHosts }) => nodeHosts())

const withRest = (finding: Finding, rest: string | undefined): Finding =>
  rest === undefined ? finding : { ...finding, saw: `${finding.saw}; ${rest}` }

export const askWhy = 'see why:  dcosctl check hosts-answer'

export const hostsAnswer: HealthCheck = {
  id: 'hosts-answer',
  title: 'Nodes: dcosctl can log in everywhere',
  category: 'nodes',
  severity: 'error',
  why: "dcosctl can't check a node that it can't log in to. Backups and upgrades need the same login and sudo.",
  source: 'https://docs.d2iq.com/mesosphere/dcos/2.2/installing/production/system-requirements/',
  async ask({ nodeHosts }) {
    const { hosts, rest } = await nodeHosts()
    const remedy = 'log in as dcosctl does, on this host:  ssh NODE sudo true'
    const words = {
      saw: `${hosts.length} of ${hosts.length} can be reached`,
      wanted: 'a login and sudo on every node',
      remedy,
    }
    return withRest(
      combineAnswers(hosts, words, () => undefined),
      rest,
    )
  },
}

export const stepsRun: HealthCheck = {
  id: 'steps-run',
  title: 'Nodes: dcosctl can run steps everywhere',
  category: 'nodes',
  severity: 'error',
  why: 'Upgrades, restarts and reinstallations run as transient systemd units. This check tries the part of that which only reads.',
  source: 'https://www.freedesktop.org/software/systemd/man/latest/systemd-run.html',
  async ask({ stepProblems }) {
    const { problems, rest } = await stepProblems()
    const words = {
      saw: 'systemd answers, and all programs are there',
      wanted: 'no error',
      remedy: 'fix that on the node, then try a whole step:  dcosctl upgrade --rehearse',
    }
    return withRest(
      onAnswering(problems, words, askWhy, problem => problem),
      rest,
    )
  },
}
