// Reads a master's metrics.
import { fetchMasterLeadershipAndRecovery } from '../../clients/mesos/master.ts'
import { createCachedRequest } from './request-cache.ts'

/**
 * Returns a Mesos master's health from its metrics. Callers share one answer, because Mesos serves `/metrics/snapshot`
 * only twice a second (libprocess, metrics.cpp).
 */
export const getMasterHealth = createCachedRequest(fetchMasterLeadershipAndRecovery, 500)
