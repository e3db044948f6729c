// The apps, pods and frameworks of a cluster.

import type { Service } from '../../../plan/facts/services.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { fetchTaskSnapshot } from './task-snapshot.ts'

/** Needs a leader of Mesos, and one of Marathon. */
export const fetchServices = async (ctx: ClusterContext): Promise<readonly Service[]> => [
  ...(await fetchTaskSnapshot(ctx)).services.values(),
]
