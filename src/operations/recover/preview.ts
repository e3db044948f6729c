// Says what a recovery brings back, and what it does not. Pure.

import { formatFullList, formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { oldInstallDir } from '../../cluster/dcos/install-script.ts'
import { dcosUnits } from '../../cluster/dcos/units.ts'
import { omitFalse } from '../../plan/builders.ts'
import { type Note, stopNote, wayBackNote } from '../../plan/notes.ts'
import type { NodeName } from '../../plan/types.ts'
import { describeAgentsWithoutOffers } from '../restore/replicated-log/preview.ts'
import type { DataChoice, Positioned } from './choose-data.ts'
import { type DataSources, listMastersOfOtherVersion, type RecoveryFacts } from './decide-recovery.ts'
import type { LogsDescription } from './describe-data.ts'
import type { SurveyedAgent } from './survey.ts'

export function describeDataSources(
  { backup }: RecoveryFacts,
  dataSources: DataSources,
  keepsIam: boolean,
): readonly string[] {
  const fromBackupText = `from the backup, as of ${backup.startedAt}`
  const describeChoice = (dataChoice: DataChoice<Positioned>) =>
    dataChoice.origin === 'backup'
      ? fromBackupText
      : `from ${dataChoice.nodes[0]}, which is at least as new as the backup${dataChoice.unreadable === undefined ? '' : `; not usable on ${dataChoice.unreadable}`}`
  const hasEtcd = backup.etcd !== undefined || dataSources.etcd.origin === 'survivors'
  const iamText = backup.iam ? fromBackupText : 'not in the backup; if this DC/OS has an IAM database, it starts empty'
  return [
    `ZooKeeper, with Marathon's apps and Metronome's jobs: ${describeChoice(dataSources.zookeeper)}.`,
    `Mesos' registry and overlay state: ${describeChoice(dataSources.logs)}.`,
    `etcd: ${hasEtcd ? describeChoice(dataSources.etcd) : 'not in the backup; if this DC/OS has it, it starts empty'}.`,
    `Users: ${keepsIam ? 'the IAM database still answers, and stays as it is' : iamText}.`,
  ]
}

export function describeMasters(facts: RecoveryFacts, nodesToInstall: readonly NodeName[]): readonly Note[] {
  const { masters, clusterId, installation: backupInstallation, backedUpMasters, backup } = facts
  const mastersByState = Map.groupBy(masters, master => {
    if (master.clusterId === undefined) return 'empty'
    return master.clusterId === clusterId ? 'of this cluster' : `installed as the new cluster ${master.clusterId}`
  })
  const emptyMarathonFrameworkIds = new Set(
    masters.flatMap(({ clusterId: nodeClusterId, zookeeper }) =>
      nodeClusterId !== clusterId && zookeeper && 'data' in zookeeper ? (zookeeper.data.marathonFrameworkId ?? []) : [],
    ),
  )
  const nodesNotInBackup = masters
    .filter(({ node }) => !backedUpMasters.some(backedUpMaster => backedUpMaster.node === node))
    .map(({ node }) => node)
  const skippedFiles = backedUpMasters.flatMap(({ node, skipped: paths }) => paths.map(path => `/${path} of ${node}`))
  return omitFalse<Note>(
    `${[...mastersByState].map(([stateText, masterGroup]) => `${formatFullList(masterGroup.map(({ node }) => node))}: ${stateText}`).join('; ')}.`,
    listMastersOfOtherVersion(facts).length > 0 &&
      `DC/OS documents no downgrade. This is a reinstallation of ${backupInstallation.version} with a restore. It was tested only on open DC/OS, from 2.2.1 back to 2.1.1.`,
    ...[...emptyMarathonFrameworkIds].map(
      emptyMarathonId =>
        `An empty Marathon has registered as framework ${emptyMarathonId}. It is stopped, and the recovered Mesos does not know it.`,
    ),
    nodesToInstall.length > 0 &&
      backupInstallation.packages === undefined &&
      `The backup does not list its packages, so only the version of the installer is checked, not its configuration.`,
    nodesNotInBackup.length > 0 && `The backup has no files of ${formatFullList(nodesNotInBackup)}.`,
    skippedFiles.length > 0 &&
      suggest`Not put back: ${formatShortList(skippedFiles)}. Get them with:  dcosctl backup extract ${backup.name} nodes --to FOLDER`,
    stopNote(
      'DC/OS stops on all masters. Its services stay stopped until their data is back, also on a pause or after a reboot. Agents and their tasks are not stopped.',
    ),
    wayBackNote(
      `Nothing is deleted on the masters. Replaced data is kept in .dcosctl-restore-RUN/old beside the new, replaced files as NAME.~1~${nodesToInstall.length > 0 ? `, and old programs in ${oldInstallDir}` : ''}.`,
    ),
  )
}

/** @param registeredAgents the agents in the recovered registry */
export function describeAgents(
  agents: readonly SurveyedAgent[],
  registeredAgents: LogsDescription['agents'],
  clusterId: string,
): readonly string[] {
  const formatNames = (agentGroup: readonly SurveyedAgent[]) => formatShortList(agentGroup.map(({ node }) => node))
  const registeredIds = new Set(registeredAgents.map(({ id }) => id))
  const deactivatedHosts = registeredAgents.flatMap(({ hostname, deactivated }) =>
    deactivated ? [agents.find(({ address }) => address === hostname)?.node ?? hostname] : [],
  )
  const unlisted = agents.filter(({ mesos }) => 'id' in mesos && mesos.id !== undefined && !registeredIds.has(mesos.id))
  const otherClusterIdAgents = agents.filter(({ installation }) => (installation?.clusterId ?? clusterId) !== clusterId)
  const silentAgentTexts = agents.flatMap(({ node, mesos: agentAnswer }) =>
    'why' in agentAnswer ? [`${node} (${agentAnswer.why.replace(/\.$/, '')})`] : [],
  )
  return omitFalse(
    unlisted.length > 0 &&
      `The recovered registry lacks ${formatNames(unlisted)}. Mesos admits them again, but may give them another overlay subnet than they use. The last check finds that; they then need a drain and a reboot.`,
    deactivatedHosts.length > 0 && describeAgentsWithoutOffers(deactivatedHosts),
    otherClusterIdAgents.length > 0 &&
      `The new cluster id has reached ${formatNames(otherClusterIdAgents)}. They get the old one back, and their ${dcosUnits.dns} and Telegraf restart.`,
    silentAgentTexts.length > 0 && `Not waited for: ${formatShortList(silentAgentTexts, '; ')}.`,
  )
}

export const describeUnknownAgents = (mayEndTasks: boolean): string =>
  `Agents that are in no registry and not in the cluster file are not asked, and register again by themselves. ${mayEndTasks ? 'Marathon ends their newer tasks.' : 'The run pauses if one brings a task that Marathon would end, but not for one that returns only after Marathon has started.'}`
