// The applications that a restore recognizes. It knows the services of DC/OS by their paths alone.

import { findZnodeInUseWarnings } from '../../../cluster/dcos/live-znodes.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import type { Application, KnownInstallation } from './application.ts'
import { bookkeeperApplication } from './bookkeeper.ts'
import { clickhouseApplication } from './clickhouse.ts'
import { kafkaApplication } from './kafka.ts'
import { toApplication } from './listed-items.ts'
import { marathonApplication } from './marathon.ts'
import { mesosApplication } from './mesos.ts'
import { getIsStoppedRiskName, getRunningRiskName } from './risk-names.ts'
import { applicationRows } from './rows.ts'
import { formatStopFirstNote } from './znodes.ts'

export const knownApplications: readonly Application[] = [
  kafkaApplication,
  clickhouseApplication,
  bookkeeperApplication,
  ...applicationRows.map(toApplication),
  mesosApplication,
  marathonApplication,
]

export const applicationRiskNames: readonly string[] = knownApplications.flatMap(
  ({ id, mustBeStopped, riskNames = [] }) => [
    ...(mustBeStopped ? [getRunningRiskName(id), getIsStoppedRiskName(id)] : []),
    ...riskNames,
  ],
)

export const dcosInstallations: ReadonlyMap<string, KnownInstallation> = new Map(
  knownApplications.flatMap(({ id, dcosInstallation }) => (dcosInstallation ? [[id, dcosInstallation]] : [])),
)

/** Returns warnings for the services that have no file here, and that write at, above or below `restoreRoot`. */
export const warnOfDcosServices = (restoreRoot: ByteString): readonly string[] =>
  findZnodeInUseWarnings(restoreRoot).map(({ path: servicePath, contents: contentsPhrase, first }) =>
    formatStopFirstNote(znodeKeyToPath(servicePath), contentsPhrase, first),
  )
