// Health checks for node maintenance: packages, requirements, updates, conflicting services, Docker and the IAM
// database.

import { notMeasuredWarning } from '../../base/findings.ts'
import { formatCount, formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { HostFacts } from '../../cluster/dcos/host-facts.ts'
import {
  findIamReplicationProblem,
  findInterruptedPackageSwap,
  listMissingHostRequirements,
  minSystemdVersion,
} from '../../cluster/dcos/host-problems.ts'
import { interruptedInstallSuggestion } from '../../cluster/dcos/interrupted-swap.ts'
import { buildNodeLogsCommand } from '../../cluster/dcos/units.ts'
import { failVerdict, passVerdict } from '../../plan/verdict.ts'
import { getSuccessfulAnswerValues, withAgentGaps } from '../checklist/combine-answers.ts'
import type { HealthCheck } from '../checklist/health-check.ts'
import { defineMasterAndAgentHostCheck, defineMasterHostCheck } from '../checklist/host-checks.ts'
import { withDeadIamMembers } from './dead-iam-members.ts'

const requirementsUrl = 'https://docs.d2iq.com/mesosphere/dcos/2.2/installing/production/system-requirements/'

const upgradeDocsUrl = 'https://docs.d2iq.com/mesosphere/dcos/2.2/installing/production/upgrading/'

/** Distribution ids as they appear in /etc/os-release. */
const supportedDistributions = ['centos', 'rhel', 'ol', 'coreos', 'flatcar']

const isDockerUnpinned = ({ docker: dockerVersion, isDockerHeld }: HostFacts): boolean =>
  dockerVersion !== undefined && isDockerHeld === false

export const maintenanceHealthChecks: readonly HealthCheck[] = [
  defineMasterAndAgentHostCheck({
    id: 'package-swap',
    title: 'Nodes: DC/OS is completely installed',
    category: 'nodes',
    severity: 'error',
    why: 'If an upgrade was interrupted while it replaced packages, the services of that node stay stopped, also after a reboot.',
    source: 'https://github.com/dcos/dcos/tree/master/pkgpanda',
    okText: 'every node has all its packages',
    expected: 'no interrupted installation',
    suggestion: interruptedInstallSuggestion,
    findProblem: findInterruptedPackageSwap,
  }),
  defineMasterAndAgentHostCheck({
    id: 'requirements',
    title: 'Nodes: the system requirements are met',
    category: 'nodes',
    severity: 'warning',
    why: `DC/OS runs programs from its own folders, and its oldest releases also from /tmp. It needs ipset and systemd ${minSystemdVersion} or newer. If one of these is missing, an upgrade fails half way.`,
    source: requirementsUrl,
    okText: `executable folders, ipset and systemd ${minSystemdVersion} on every node`,
    expected: 'all of these',
    suggestion: 'mount those folders without noexec, and install what is missing',
    findProblem(hostFacts) {
      const missingRequirements = listMissingHostRequirements(hostFacts)
      if (missingRequirements.length > 0) return missingRequirements.join(', ')
      return hostFacts.systemd === undefined ? notMeasuredWarning('which systemd it has') : undefined
    },
  }),
  defineMasterAndAgentHostCheck({
    id: 'ipv6',
    title: 'Nodes: IPv6 is on if DC/OS uses it',
    category: 'nodes',
    severity: 'warning',
    why: 'DC/OS uses IPv6 unless config.yaml has `enable_ipv6: false`. If IPv6 is off in the kernel of a node, the next upgrade of that node fails.',
    source: upgradeDocsUrl,
    okText: 'the kernels and config.yaml agree',
    expected: 'IPv6 on, or switched off in config.yaml too',
    suggestion: 'set enable_ipv6 to false in config.yaml before the next upgrade, or switch IPv6 on',
    findProblem({ lacksNeededIpv6 }) {
      if (lacksNeededIpv6 === undefined) return notMeasuredWarning('if IPv6 is on')
      return lacksNeededIpv6 ? 'IPv6 is off, but DC/OS uses it' : undefined
    },
  }),
  defineMasterAndAgentHostCheck({
    id: 'distribution',
    title: 'Nodes: DC/OS supports their Linux distribution',
    category: 'nodes',
    severity: 'note',
    why: 'On any other distribution, you are the first to try a new version.',
    source: `${requirementsUrl} (RHEL, CentOS, Oracle Linux, CoreOS, Flatcar)`,
    okText: 'supported on every node',
    expected: 'RHEL, CentOS, Oracle Linux, CoreOS or Flatcar',
    suggestion: 'try each upgrade on a test cluster with the same distribution first',
    findProblem({ osReleaseId }) {
      if (osReleaseId === undefined) return "can't tell which distribution it runs"
      return supportedDistributions.includes(osReleaseId) ? undefined : osReleaseId
    },
  }),
  withDeadIamMembers(
    defineMasterHostCheck({
      id: 'iam-replicated',
      title: 'IAM database: no copies are missing',
      category: 'masters',
      severity: 'error',
      why: 'If a master goes down while copies are missing, nobody can log in. A dead member that is not retired is a warning. A retired one is a note, if its last report fails the check of DC/OS.',
      source: upgradeDocsUrl,
      okText: 'no copies are missing',
      expected: 'no unavailable and no underreplicated ranges',
      suggestion: suggest`wait until CockroachDB has copied them; if it does not:  ${buildNodeLogsCommand('iamDatabase')}`,
      findProblem: findIamReplicationProblem,
    }),
  ),
  defineMasterAndAgentHostCheck({
    id: 'no-automatic-updates',
    title: 'Nodes: automatic updates are off',
    category: 'nodes',
    severity: 'warning',
    why: 'An automatic update that restarts Docker or the host can take down several nodes at once.',
    source: requirementsUrl,
    okText: 'no automatic updates',
    expected: 'updates only when you install them',
    suggestion: 'switch them off on all nodes',
    findProblem: ({ autoUpdaters, systemd }) => {
      if (autoUpdaters.length > 0) return autoUpdaters.join(' and ')
      return systemd === undefined ? notMeasuredWarning('which services run') : undefined
    },
  }),
  defineMasterAndAgentHostCheck({
    id: 'no-unwanted-services',
    title: 'Nodes: firewalld, dnsmasq and nscd are off',
    category: 'nodes',
    severity: 'warning',
    why: "They get in the way of DC/OS' own DNS and network.",
    source: requirementsUrl,
    okText: 'all are off',
    expected: 'none of them running',
    suggestion: suggest`switch it off on that node:  sudo systemctl disable --now SERVICE`,
    findProblem: ({ unwantedUnits, systemd }) => {
      if (unwantedUnits.length > 0) return `${unwantedUnits.join(' and ')} running`
      return systemd === undefined ? notMeasuredWarning('which services run') : undefined
    },
  }),
  defineMasterAndAgentHostCheck({
    id: 'docker-answers',
    title: 'Nodes: Docker answers',
    category: 'nodes',
    severity: 'warning',
    why: 'While Docker hangs, an agent looks healthy and accepts tasks, but none of them starts.',
    source: 'https://github.com/mesosphere/bun/blob/master/checks/search_checks.yaml',
    okText: 'it answers on every node',
    expected: 'an answer to docker info within 10 s',
    suggestion: suggest`see why on that node:  journalctl -u docker`,
    findProblem({ isDockerResponsive }) {
      if (isDockerResponsive === undefined) return 'Docker is not installed'
      return isDockerResponsive ? undefined : 'Docker does not answer'
    },
  }),
  {
    id: 'one-docker',
    title: 'Nodes: all run the same version of Docker, and its package is held',
    category: 'nodes',
    severity: 'note',
    why: 'Different versions usually mean that something updates Docker automatically. If its package is held, an update of the host leaves Docker as it is.',
    source: requirementsUrl,
    async ask({ inspectNodes }) {
      const { hosts, sampleNote, ...agentGaps } = await inspectNodes()
      const expected = 'the same version on all nodes, its package held'
      const byDocker = [...Map.groupBy(getSuccessfulAnswerValues(hosts), ({ docker }) => docker ?? 'no Docker')]
      const counts = byDocker.map(([version, hosts]) => `${version} on ${formatCount(hosts.length, 'node')}`).toSorted()
      const unpinnedNodes = hosts.flatMap(host => ('value' in host && isDockerUnpinned(host.value) ? [host.node] : []))
      const unpinnedDockerText = unpinnedNodes.length > 0 ? `not held on ${formatShortList(unpinnedNodes)}` : []
      const observed = [formatShortList(counts), unpinnedDockerText, sampleNote ?? []].flat().join('; ')
      if (byDocker.length === 0) return failVerdict('no node answers', expected, 'dcosctl check')
      if (byDocker.length > 1)
        return failVerdict(observed, expected, 'install one version everywhere, and hold its package')
      if (unpinnedNodes.length === 0) return withAgentGaps(passVerdict(observed, expected), agentGaps, 'note')
      return failVerdict(observed, expected, 'sudo apt-mark hold docker-ce, or sudo yum versionlock docker-ce')
    },
  },
]
