// Builds the notes that the operator reads before approving an upgrade or a restart.

import { formatShortList } from '../src/base/text/format.ts'
import { type Suggestion, suggest } from '../src/base/text/suggestion.ts'
import type { PinnedUpgradeScript } from '../src/plan/actions/upgrade.ts'
import { omitFalse } from '../src/plan/builders.ts'
import { describeDeactivatedAgents } from '../src/plan/facts/agent-status.ts'
import type { AgentFacts, ClusterFacts, MasterFacts } from '../src/plan/facts/facts.ts'
import {
  compareNamesNaturally,
  describeLeaderRoles,
  formatServiceNames,
  type MasterWithLeaderRoles,
  sortLeadersLast,
} from '../src/plan/facts/ranks.ts'
import { formatCancelRebootCommand, formatScheduledReboot } from '../src/plan/facts/scheduled-reboot.ts'
import { type KeyNote, type Note, stopNote, uncomparedLossNote, wayBackNote } from '../src/plan/notes.ts'
import { collapseNameRanges } from '../src/plan/ranges.ts'

export const formatUpgradeTitle = (
  { cluster, masters, agents }: ClusterFacts,
  { from, to }: PinnedUpgradeScript,
): string =>
  [...masters, ...agents].every(({ version }) => version === to)
    ? `Check ${cluster.name}: all nodes run DC/OS ${to} already, nothing will be upgraded`
    : `Upgrade ${cluster.name} from DC/OS ${from} to ${to}`

export function buildUpgradeNotes(
  { masters, agents, marathon }: ClusterFacts,
  script: PinnedUpgradeScript,
): readonly Note[] {
  const alreadyUpgraded = [...masters, ...agents].filter(({ version }) => version === script.to).map(({ name }) => name)
  const areMastersUpgraded = masters.every(({ version }) => version === script.to)
  const hasUpgradedAgent = agents.some(({ version }) => version === script.to)
  return omitFalse<Note>(
    ...buildRebootNotes(masters),
    alreadyUpgraded.length > 0 &&
      `Already on ${script.to}, so only checked: ${collapseNameRanges(alreadyUpgraded).join(', ')}. If you changed config.yaml since they were upgraded, install it there afterwards, with a script from ${script.to} to ${script.to}.`,
    ...(areMastersUpgraded ? [] : buildMasterOrderNotes(masters, masters.length === 1, 'upgraded')),
    ...buildDeactivatedAgentNotes(agents, 'upgraded'),
    !areMastersUpgraded &&
      wayBackNote(
        hasUpgradedAgent
          ? `There is none: DC/OS has no downgrade, and an agent runs ${script.to} already.`
          : `Point of no return: the first upgraded agent. Until then, a recovery can return the masters to ${script.from}, and loses all changes since its backup.`,
      ),
    !areMastersUpgraded &&
      masters.length > 1 &&
      "If the upgrade pauses between two masters, don't deploy or change anything in Marathon until all masters run the same version.",
    alreadyUpgraded.length < masters.length + agents.length &&
      uncomparedLossNote('Files that you added under /opt/mesosphere are lost: the upgrade replaces the whole folder.'),
    marathon.packages.length > 0 &&
      `Packages from the catalog are not upgraded: ${formatShortList(marathon.packages)}. Make sure that they support DC/OS ${script.to}; if not, upgrade them first.`,
    ...getReleaseNotesForUpgrade(script.from, script.to),
  )
}

export const hasTwoVersions = (masters: readonly MasterFacts[]): boolean =>
  new Set(masters.map(({ version }) => version)).size > 1

/** @param backup the newest one that has all masters on `from`, if it is known */
export const buildEarlierBackupNote = (from: string, backup: string | undefined): KeyNote =>
  wayBackNote(
    backup
      ? `This run's first backup will hold two versions. To go back to ${from}, use backup ${backup}.`
      : suggest`This run's first backup will hold two versions. To go back to ${from}, use the backup of the earlier run, which has that run's name:  dcosctl backup list`,
  )

export const buildReconfigureNotes = ({ masters, agents }: ClusterFacts): readonly Note[] => [
  ...buildRebootNotes(masters),
  ...buildMasterOrderNotes(masters, masters.length === 1, 'restarted'),
  ...buildDeactivatedAgentNotes(agents, 'restarted'),
  'DC/OS only supports changes to dns_search, resolvers, the proxies, docker_remove_delay, gc_delay, telemetry_enabled, enable_mesos_input_plugin, and to a stricter security mode (dcosctl does not support strict mode yet). Anything else, such as other masters or another storage of Exhibitor, can destroy the cluster.',
  uncomparedLossNote('Files that you added under /opt/mesosphere are lost: DC/OS replaces the whole folder.'),
]

const buildRebootNotes = (masters: readonly MasterFacts[]): readonly string[] =>
  masters.flatMap(({ name, reboots = [] }) =>
    reboots.map(
      scheduledReboot =>
        `${name} ${formatScheduledReboot(scheduledReboot)}. That could take a second master down. Cancel it first:  ${formatCancelRebootCommand(name, scheduledReboot)}`,
    ),
  )

/** Returns a note that deactivated agents stay that way: Mesos remembers a drain across an agent's restart. */
export function buildDeactivatedAgentNotes(
  allAgents: readonly AgentFacts[],
  upgradedOrRestarted: 'upgraded' | 'restarted',
): readonly string[] {
  const agentsText = describeDeactivatedAgents(allAgents)
  return agentsText === '' ? [] : [`Also ${upgradedOrRestarted}, and left as it is: ${agentsText}.`]
}

export const buildMaintenanceNotes = (agentsInMaintenance: readonly string[] = []): readonly string[] =>
  agentsInMaintenance.length === 0
    ? []
    : [
        `Left out, since in maintenance: ${formatShortList(agentsInMaintenance)}. Repeat the command for ${agentsInMaintenance.length === 1 ? 'it' : 'them'} afterwards.`,
      ]

/** Returns notes on the order in which masters go down, and the effect on the cluster. */
export function buildMasterOrderNotes(
  masters: readonly MasterWithLeaderRoles[],
  isOnlyMaster: boolean,
  upgradedOrRestarted: 'upgraded' | 'restarted',
): readonly Note[] {
  const order = sortLeadersLast(masters)
  const leadingMasters = order.filter(({ leads }) => leads.length > 0)
  const failoverText = leadingMasters.map(({ name, leads }) => `${formatServiceNames(leads)} (${name})`).join(', ')
  const singleMasterOutageText = `There is only one master: while it is ${upgradedOrRestarted}, the cluster has no ZooKeeper, no Mesos leader and no Marathon.`
  const masterOrderText = order.map(({ name, leads }) => `${name} (${describeLeaderRoles(leads)})`).join(', ')
  return omitFalse<Note>(
    order.length > 1 && `Order of the masters: ${masterOrderText}. The order changes if other masters become leaders.`,
    isOnlyMaster && stopNote(singleMasterOutageText),
    !isOnlyMaster && leadingMasters.length > 0 && stopNote(`Expect fail-overs: ${failoverText}.`),
    // Marathon exits when its ZooKeeper server stops or elects, and systemd waits 15 s. Measured: 38 to 61 s.
    !isOnlyMaster && order.length > 0 && stopNote("Marathon's API can be down for about a minute per master."),
  )
}

/** The releases that a note applies to: from `first` up to, but not including, `before`. */
type ReleaseRange = readonly [first: string, before?: string]

/** What the release notes of DC/OS 1.11 to 2.2 require from operators. */
const releaseNotes: readonly { readonly releaseRanges: readonly ReleaseRange[]; readonly text: Suggestion }[] = [
  {
    releaseRanges: [['1.11.0']],
    text: 'If config.yaml lacks fault_domain_enabled or enable_ipv6, add them and generate the upgrade script again.',
  },
  {
    releaseRanges: [['1.11.0', '1.12.0']],
    text: "DNS can fail for a moment on each node: wait before you look for another reason, and don't restart services.",
  },
  {
    releaseRanges: [['1.11.0', '1.12.0']],
    text: "On DC/OS Enterprise, don't deploy apps that need secrets until the upgrade is finished: the secret store is down.",
  },
  {
    releaseRanges: [['1.12.0']],
    text: 'On DC/OS Enterprise, change the security mode from disabled to permissive before the upgrade: 1.12 has no disabled mode.',
  },
  { releaseRanges: [['1.12.1']], text: 'If you use the DC/OS Storage Service, upgrade it before DC/OS.' },
  {
    releaseRanges: [['1.12.1']],
    text: 'If you use Marathon plugins of your own, try them with the new Marathon first: they may need a rebuild.',
  },
  {
    releaseRanges: [['1.13.0']],
    text: 'On open DC/OS, log in again after the upgrade: earlier logins are no longer valid.',
  },
  {
    releaseRanges: [['1.13.0']],
    text: 'Rename apps whose ids end in restart, tasks or versions before the upgrade. To find them: dcosctl apps lint --live',
  },
  {
    releaseRanges: [['2.0.0', '2.0.2']],
    text: 'Make sure that the processors of all agents have SSE4.2: Admin Router needs it there.',
  },
  {
    releaseRanges: [['2.1.0']],
    text: 'Correct apps that accept resources of a wrong role before the upgrade. To find them: dcosctl apps lint --live',
  },
  { releaseRanges: [['2.1.0']], text: 'Open the ports 2379 and 2380 between the masters: etcd is new.' },
  {
    releaseRanges: [
      ['1.13.0', '1.13.10'],
      ['2.0.0', '2.0.5'],
      ['2.1.0', '2.1.1'],
    ],
    text: suggest`If Metronome jobs are missing after the upgrade, restore them:  dcosctl restore latest --only metronome`,
  },
  {
    releaseRanges: [
      ['1.13.0', '1.13.10'],
      ['2.0.0', '2.0.6'],
      ['2.1.0', '2.1.1'],
    ],
    text: "If tasks don't start on an upgraded agent, check the permissions of the Telegraf folder there.",
  },
]

/** Returns the release notes that apply to an upgrade from version `fromVersion` to version `to`. */
export const getReleaseNotesForUpgrade = (fromVersion: string, to: string): readonly Suggestion[] =>
  releaseNotes
    .filter(({ releaseRanges }) =>
      releaseRanges.some(
        ([rangeFrom, end]) => isOlder(fromVersion, rangeFrom) && !isOlder(to, rangeFrom) && (!end || isOlder(to, end)),
      ),
    )
    .map(({ text }) => text)

const isOlder = (version: string, otherVersion: string): boolean => compareNamesNaturally(version, otherVersion) < 0
