// The applications that a restore recognizes.

import type { Application } from './application.ts'
import { clickhouseApplication } from './clickhouse.ts'
import { kafkaApplication } from './kafka.ts'
import { marathonApplication } from './marathon.ts'
import { mesosApplication } from './mesos.ts'

export const knownApplications: readonly Application[] = [
  kafkaApplication,
  clickhouseApplication,
  mesosApplication,
  marathonApplication,
]
