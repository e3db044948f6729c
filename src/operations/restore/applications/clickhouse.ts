// ClickHouse. Each replicated table has a root of its own, which lists the parts of each replica. At its start, a
// server sets aside the parts on its disk that the list lacks (ClickHouse StorageReplicatedMergeTree::checkParts).

import { formatCount, formatShortList } from '../../../base/text/format.ts'
import { shell, suggest } from '../../../base/text/suggestion.ts'
import { applicationLayouts, hasMarkers } from '../../../formats/zookeeper/applications.ts'
import { riskNote } from '../../../plan/risks.ts'
import type { Application, RestoredInstallation } from './application.ts'
import { getRestoredZnode, getZnodeName, listMatchingPaths } from './znodes.ts'

const parts = 'replicas/*/parts/*'
const losePartsRisk = 'lose-clickhouse-parts'
const rebuildMetadata = shell`SYSTEM RESTORE REPLICA db.table`

export const clickhouseApplication: Application = {
  ...applicationLayouts.clickhouse,
  znodes: [
    parts,
    'replicas/*/is_active',
    'replicas/*/host',
    ...'block_numbers blocks columns leader_election log metadata mutations quorum temp'.split(' '),
  ],
  serverZnodePatterns: ['replicas/*/is_active'],
  nameServer(serverZnodePath, znodes) {
    const replicaPath = serverZnodePath.slice(0, serverZnodePath.lastIndexOf('/'))
    const replicaHost = /^host: (.+)$/m.exec(znodes.get(`${replicaPath}/host`)?.text ?? '')?.[1]
    return `replica ${getZnodeName(replicaPath)}${replicaHost === undefined ? '' : ` on ${replicaHost}`}`
  },
  riskNames: [losePartsRisk],
  mustBeStopped: {
    reason: 'It would give new rows the numbers of parts that it has already.',
    showsServers: ({ live }) => hasMarkers(clickhouseApplication, live),
  },
  assess(allTables) {
    // A table without its znodes takes no writes, so the parts on its disks are those of the moment of the deletion.
    const tableInstallations = allTables.filter(({ bringsBackAll, mode }) => !bringsBackAll || mode !== 'merge')
    if (tableInstallations.length === 0) return []
    const rootsText = formatShortList(tableInstallations.map(({ root }) => root))
    const extent = findNewerParts(tableInstallations)
    const lostPartsRiskText = `This restores the metadata of ${formatCount(tableInstallations.length, 'ClickHouse table')} (${rootsText}). ${describeNewerParts(extent)} ClickHouse moves such parts to detached/, so their rows are missing from the table. If they are many, it does not start until force_restore_data is set.`
    return [
      {
        notes: [
          riskNote({ name: losePartsRisk, description: lostPartsRiskText, extent }),
          `ClickHouse 21.7 and later can instead rebuild lost metadata from the parts, and keep all rows: ${rebuildMetadata}.`,
        ],
        risks: [
          {
            name: losePartsRisk,
            description: lostPartsRiskText,
            extent,
            suggestions: [
              suggest`to keep all rows, leave these paths out. If they are lost, run on each replica (21.7 and later):  ${rebuildMetadata}`,
              'or, before 21.7, create the replicated table again and attach its parts',
              suggest`or add:  --accept ${losePartsRisk}`,
            ],
          },
        ],
        followUps: [
          'Start ClickHouse, and look for newer parts in the folder detached/ of each table. To add one again, remove the prefix, such as ignored_, from its name, then:  ALTER TABLE db.table ATTACH PART',
        ],
      },
    ]
  },
}

function findNewerParts(tableInstallations: readonly RestoredInstallation[]): readonly string[] | 'unknown' {
  if (!tableInstallations.every(({ live }) => hasMarkers(clickhouseApplication, live))) return 'unknown'
  return tableInstallations.flatMap(tableInstallation => [
    ...new Set(
      listMatchingPaths(tableInstallation.live, parts)
        .filter(partZnodePath => !getRestoredZnode(tableInstallation, partZnodePath))
        .map(getZnodeName),
    ),
  ])
}

function describeNewerParts(lostPartNames: readonly string[] | 'unknown'): string {
  if (lostPartNames === 'unknown') return 'It lacks all parts that were written since the backup.'
  return lostPartNames.length > 0
    ? `It lacks ${formatCount(lostPartNames.length, 'newer part')} (${formatShortList(lostPartNames)}).`
    : 'It may not fit parts that were written or merged since the backup.'
}
