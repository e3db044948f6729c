// Gathers what the rules of applications need besides the znodes.

import { resolve } from 'node:path'
import { usageError } from '../../../base/errors.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import type { ApplicationOptions } from './application.ts'
import { listReplicasOfBrokers } from './kafka/brokers.ts'
import { readKafkaReplicaReport } from './kafka/replica-report.ts'

/** The flags that change what a restore writes for applications, as saved plans record them. */
export interface ApplicationChoices {
  readonly exact?: true
  readonly keepKafkaMessages?: true
  readonly keepVolumes?: true
  readonly kafkaBrokers?: string
  /** An absolute path. */
  readonly kafkaReplicas?: string
}

export interface ApplicationFlags {
  readonly exact?: boolean | undefined
  readonly 'keep-kafka-messages'?: boolean | undefined
  readonly 'keep-volumes'?: boolean | undefined
  readonly 'kafka-brokers'?: string | undefined
  readonly 'kafka-replicas'?: string | undefined
}

export const toApplicationChoices = (flags: ApplicationFlags): ApplicationChoices => ({
  ...(flags.exact && { exact: true }),
  ...(flags['keep-kafka-messages'] && { keepKafkaMessages: true }),
  ...(flags['keep-volumes'] && { keepVolumes: true }),
  ...(flags['kafka-brokers'] !== undefined && { kafkaBrokers: flags['kafka-brokers'] }),
  ...(flags['kafka-replicas'] !== undefined && { kafkaReplicas: resolve(flags['kafka-replicas']) }),
})

/** @throws DcosctlError USAGE if one was given */
export function rejectApplicationChoices(applicationChoices: ApplicationChoices): void {
  const { exact, keepKafkaMessages, keepVolumes, kafkaBrokers, kafkaReplicas: replicaListPath } = applicationChoices
  if (exact || keepKafkaMessages || keepVolumes || kafkaBrokers !== undefined || replicaListPath !== undefined)
    throw usageError(
      '--exact, --kafka-brokers, --kafka-replicas, --keep-kafka-messages and --keep-volumes are only for restoring znodes from a backup.',
      suggest`see:  dcosctl restore --help`,
    )
}

/** @throws DcosctlError USAGE if the list of replicas can't be read; REFUSED if a broker can't be listed */
export const loadApplicationOptions = async (
  ctx: ClusterContext,
  backupStartTime: string,
  { exact, keepKafkaMessages, kafkaBrokers, kafkaReplicas: replicaListPath }: ApplicationChoices = {},
): Promise<ApplicationOptions> => ({
  isExact: exact === true,
  keepsKafkaMessages: keepKafkaMessages === true,
  kafkaLogDirReports:
    kafkaBrokers !== undefined
      ? await listReplicasOfBrokers(ctx, kafkaBrokers)
      : replicaListPath !== undefined
        ? await readKafkaReplicaReport(replicaListPath)
        : [],
  backupTimeMs: Date.parse(backupStartTime),
  nowMs: Date.now(),
})
