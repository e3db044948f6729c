// Gathers what the rules of applications need besides the znodes.

import { resolve } from 'node:path'
import { usageError } from '../../../base/errors.ts'
import type { ApplicationOptions } from './application.ts'
import { readKafkaReplicaReport } from './kafka/replica-report.ts'

/** The flags that change what a restore writes for applications, as saved plans record them. */
export interface ApplicationChoices {
  readonly exact?: true
  readonly keepKafkaMessages?: true
  /** An absolute path. */
  readonly kafkaReplicas?: string
}

export interface ApplicationFlags {
  readonly exact?: boolean | undefined
  readonly 'keep-kafka-messages'?: boolean | undefined
  readonly 'kafka-replicas'?: string | undefined
}

export const toApplicationChoices = (flags: ApplicationFlags): ApplicationChoices => ({
  ...(flags.exact && { exact: true }),
  ...(flags['keep-kafka-messages'] && { keepKafkaMessages: true }),
  ...(flags['kafka-replicas'] !== undefined && { kafkaReplicas: resolve(flags['kafka-replicas']) }),
})

/** @throws DcosctlError USAGE if one was given */
export function rejectApplicationChoices({ exact, keepKafkaMessages, kafkaReplicas }: ApplicationChoices): void {
  if (exact || keepKafkaMessages || kafkaReplicas !== undefined)
    throw usageError(
      '--exact, --kafka-replicas and --keep-kafka-messages are only for restoring znodes from a backup.',
      'see:  dcosctl restore --help',
    )
}

/** @throws DcosctlError USAGE if the list of replicas can't be read */
export const loadApplicationOptions = async (
  backupStarted: string,
  { exact, keepKafkaMessages, kafkaReplicas }: ApplicationChoices = {},
): Promise<ApplicationOptions> => ({
  isExact: exact === true,
  keepsKafkaMessages: keepKafkaMessages === true,
  kafkaReplicas: kafkaReplicas === undefined ? [] : await readKafkaReplicaReport(kafkaReplicas),
  backupTimeMs: Date.parse(backupStarted),
  nowMs: Date.now(),
})
