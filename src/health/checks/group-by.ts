// The health check of the constraint that stops all of Marathon's launches.

import { judgeGroupBy } from '../../cluster/gates/marathon/group-by.ts'
import type { HealthCheck } from '../checklist/health-check.ts'

export const groupByHasNumberHealthCheck: HealthCheck = {
  id: 'group-by-has-number',
  title: 'Marathon: no constraint would stop its launches',
  category: 'apps',
  severity: 'error',
  isBasic: true,
  why: 'Since DC/OS 2.1.2, Marathon divides by zero when it starts an app that has `GROUP_BY` without a number. It then starts no task of any app until it fails over.',
  source: 'https://github.com/mesosphere/marathon/blob/master/src/main/scala/mesosphere/mesos/Constraints.scala',
  ask: ({ ctx }) => judgeGroupBy(ctx),
}
