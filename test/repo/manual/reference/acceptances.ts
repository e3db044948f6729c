// The page of risks. Their names and commands come from the code, and a name without a sentence here is an error.

import type { Command, Config } from '@oclif/core'
import { getClusterIdRisk, recoveryRisks } from '../../../../src/operations/recover/acceptances.ts'
import { applicationRiskNames, knownApplications } from '../../../../src/operations/restore/applications/index.ts'
import { getIsStoppedRiskName, getRunningRiskName } from '../../../../src/operations/restore/applications/risk-names.ts'
import { acceptableRisks, isBackupTrustRisk } from '../../../../src/operations/restore/trusted-backup.ts'
import { listFiles, page } from '../pages.ts'
import { code, formatPage, formatTable } from './markdown.ts'

const meaningsForApplications = knownApplications.flatMap(({ id, mustBeStopped }) =>
  mustBeStopped
    ? [
        [
          getIsStoppedRiskName(id),
          "You know that all servers of this application are stopped, although dcosctl can't see that.",
        ],
        [
          getRunningRiskName(id),
          'This application runs during the restore and may lose data. Restart it right afterwards.',
        ],
      ]
    : [],
)

const meanings: Readonly<Record<string, string>> = {
  ...Object.fromEntries(meaningsForApplications),
  'agent-may-return': "dcosctl can't prove that the agent is gone. If it returns, Mesos kills its tasks.",
  'app-outage': 'The apps with one instance that the plan names are down for a while.',
  'app-outage:NAME':
    'This app, pod or framework loses more instances at once than it can spare, as in `app-outage:/db` or `app-outage:data/cassandra`.',
  'bad-signature': 'The signature does not match the backup, so somebody may have changed it.',
  'connected-clients':
    'Clients are connected to a server that this run removes from the ensemble. They can reconnect only if their connection string also names a remaining server.',
  'changed-SETTING':
    "`config.yaml` changes a setting that must stay, such as the masters, Exhibitor's storage, Mesos' folders or the overlay networks.",
  'cluster-id:ID': 'The masters were installed again and have this new cluster id. Their data is replaced.',
  'damaged-backup':
    "Parts of the backup are damaged, and the recovery goes on without them. This can concern etcd, the users, the list of tasks, or a master's files.",
  'empty-group': 'No file defines an app in the group that `--prune` names, so all its apps are deleted.',
  'empty-machine': 'The machine has no role or cluster id, so only its host key and address identify it.',
  'end-newer-tasks':
    'Schedulers may end the tasks that are newer than the restored data. A restore needs it if a service loses all of its several instances, or if one with volumes loses more than it can spare.',
  'known-bug': 'This release of ZooKeeper is known to lose data, or lacks a security fix that the running one has.',
  'kraft-migration':
    'Kafka has begun to migrate to KRaft, and the restored metadata may contradict that of its controllers.',
  'later-task-loss': 'Tasks that start during the run may end too, in the frameworks that the plan names.',
  'leave-data:NAME':
    'This app or pod keeps data in a folder of its agent, which the plan names. On another agent, it starts without that data.',
  'lose-clickhouse-parts': 'ClickHouse sets aside the parts that are newer than the backup.',
  'lose-damaged-data':
    "A surviving master has data of ZooKeeper, Mesos or etcd that is damaged or can't be read. That service gets the data of another survivor or of the backup, which may be older.",
  'lose-hbase-replication': "HBase's peers never get the edits that were queued since the backup.",
  'lose-ledgers': "BookKeeper's bookies delete the ledgers that are newer than the backup.",
  'lose-pinot-segments': 'Pinot forgets the segments that are newer than the backup.',
  'lose-pulsar-messages': "Pulsar's topics lose the messages in ledgers that are newer than the backup.",
  'lose-solr-cores': 'Solr may delete the cores that are newer than the backup.',
  'lose-volumes':
    'The persistent volumes that the plan names are destroyed or given up, and so are those on agents that could not be asked. No backup or rollback brings their data back.',
  'lose-newer-data': 'Everything comes from the backup, although masters have newer data.',
  'lose-newer-users':
    'The users come from the backup, because CockroachDB does not answer. If most masters still have the database, start CockroachDB on them, and you need not accept this.',
  loss: 'The cluster is meant to have lost most of its znodes, apps or jobs. Its size in this backup becomes the normal one.',
  'missing-kafka-replicas':
    'You have not named all Kafka brokers, or not all their `log.dirs`. Messages that exist only there are lost.',
  'new-master-list': 'dcosctl changes `master_list` on the agents, which the vendor of DC/OS does not support.',
  'no-majority-lock': 'Too few masters answer to hold the lock, so another run could be at work.',
  'old-masters-gone': 'You know that the machines at the old addresses will never start again.',
  'other-cluster': 'The data comes from another cluster, and may hold its passwords and addresses.',
  'other-release':
    'A member runs one release of ZooKeeper, and its restart brings an older one, or one of another line.',
  outage: 'The ensemble has no quorum while a member restarts.',
  'plain-backup': 'The backup is not encrypted, although the cluster file asks for encryption.',
  'incomplete-copy': 'The best copy of the data that a restore has replaced lacks transactions.',
  'no-way-back':
    "If the present data can't be backed up first, the restore goes on. What it overwrites or deletes is then gone.",
  'shorter-kafka-retention':
    'Topics get their old retention settings back, so the brokers may delete messages that they keep today.',
  'anonymous-volumes': 'Your command may give a container new, empty volumes. The run takes a backup first.',
  'single-master-outage': 'The cluster has no master while its only one is stopped.',
  'skipped-files': 'Some files have no app, pod or group. If an app belongs there, `--prune` deletes it.',
  'task-loss': 'The tasks that the plan names, or those on the agents that it names, will end.',
  'uncompared-config': "dcosctl can't compare `config.yaml` with the running configuration.",
  'undocumented-path': 'The vendor does not document an upgrade between these two versions.',
  'unfit-hosts': 'A node lacks something that DC/OS needs, such as ipset, IPv6 or 5 GB in `/opt/mesosphere`.',
  'unhealthy-master': 'A second master is down while this one is rebuilt. The others must still be a quorum.',
  'unknown-edition':
    "dcosctl can't tell whether the cluster runs open DC/OS or Enterprise. You know that the installer is of the same edition.",
  'unknown-kafka-leaders': "Some partitions get the backup's leaders and epochs, which can lose their messages.",
  'unknown-signer': 'The backup was signed with a key that you do not trust.',
  'unreadable-znodes': 'The znodes that dcosctl may not read stay as they are, with all below them.',
  'unsaved-iam': "The current IAM database can't be saved before it is replaced.",
  'unsigned-backup': 'The backup has no signature, so anybody could have written it.',
}

export function formatAcceptancesPage({ commands }: Config): string {
  const uses = commands.flatMap(command => listRisks(command).map(risk => ({ risk, id: command.id })))
  const usesByRisk = Map.groupBy(uses, ({ risk }) => risk)
  const unmatched = [...usesByRisk.keys(), ...Object.keys(meanings)].filter(
    risk => !(usesByRisk.has(risk) && risk in meanings),
  )
  if (unmatched.length > 0) throw new Error(`Add or remove the sentence for: ${unmatched.join(', ')}`)
  const formatCommands = (risk: string) =>
    (usesByRisk.get(risk) ?? [])
      .map(({ id }) => code(id.replaceAll(':', ' ')))
      .toSorted()
      .join(', ')
  return formatPage(
    'Risks that you can accept',
    'dcosctl has no flag that forces everything. When it refuses a plan because of a risk, it names the risk. Pass `--accept NAME` for each one, and one `--reason`, which is recorded in the journal. With `--confirm`, a command prints what is lost and what stops before its run begins.',
    formatTable(
      ['name', 'what you accept', 'commands'],
      [...Map.groupBy(Object.keys(meanings).toSorted(), risk => meanings[risk] ?? '')].map(([meaning, risks]) => [
        risks.map(code).join(', '),
        meaning,
        formatCommands(risks[0] ?? ''),
      ]),
    ),
  )
}

function listRisks({ id, flags: { accept } }: Command.Loadable): readonly string[] {
  if (accept?.type !== 'option') return []
  if (accept.options) return accept.options
  if (id === 'restore') return acceptableRisks
  if (id === 'run:rollback') return ['outage', 'no-way-back', 'incomplete-copy', ...applicationRiskNames]
  if (id === 'recover') return [...recoveryRisks, getClusterIdRisk('ID'), ...acceptableRisks.filter(isBackupTrustRisk)]
  if (id === 'upgrade:prepare') return listRisksOfBundles()
  throw new Error(`The risks of ${id} are not known here.`)
}

/** This planner has no list: it names each risk where it asks for it. */
function listRisksOfBundles(): readonly string[] {
  const files = ['src/operations/upgrade/risks.ts', ...listFiles('src/operations/upgrade/bundle', '.ts')]
  return files
    .flatMap(path => [...page(path).text.matchAll(/\bname: ['`](.+?)['`],\s+extent:/g)])
    .map(([, name = '']) => name.replace(/\$\{.*\}/, 'SETTING'))
}
