// Reads the state of a Mesos master, its agents and its leader. Changes nothing.
import { z } from 'zod'
import {
  fetchLargeServiceJson,
  fetchServiceJson,
  type HttpService,
  parseJsonResponse,
  type ServiceResponse,
} from '../http/service.ts'
import { fetchLeaderMetrics, fetchMasterMetrics, getOverlayLogRecoveredMetric } from './master-metrics.ts'

export const mesosMasterPort = 5050

/** A Mesos master's role. An elected master that has not recovered its registry answers 200 with an empty cluster. */
type LeadershipState = 'standby' | 'leading' | 'elected-not-recovered'

export interface MasterHealth {
  readonly state: LeadershipState
  /** `registrar/log/recovered`: this replica of the registry's log is VOTING. */
  readonly recovered: boolean
  /** Also true without an overlay network. */
  readonly hasOverlayLogRecovered: boolean
  /** `registrar/log/ensemble_size`: masters that take part in the registry's log. */
  readonly logMemberCount: number | undefined
  readonly uptimeSeconds: number
  /** The number of agents that the leader can't reach. A standby reports 0. */
  readonly unreachable: number
  /** The fraction (0 to 1) of the agents' resources that tasks and reservations use. A standby knows of no agents. */
  readonly used: { readonly cpus: number; readonly memory: number; readonly disk: number }
}

/**
 * True if too few masters take part in the log. Such a leader looks healthy, but exits within seconds (seen on Mesos
 * 1.12).
 */
export const hasLostReplicatedLogQuorum = (
  { logMemberCount }: Pick<MasterHealth, 'logMemberCount'>,
  masterCount: number,
): boolean => logMemberCount !== undefined && logMemberCount <= masterCount / 2

/**
 * Reads a master's role and health from its metrics. `registrar/registry_size_bytes` appears only once the elected
 * master has read its registry (seen on apache/mesos 1.12).
 */
export async function fetchMasterLeadershipAndRecovery(master: HttpService, wasLeading = false): Promise<MasterHealth> {
  const metrics = await (wasLeading ? fetchLeaderMetrics(master) : fetchMasterMetrics(master))
  const isElected = metrics['master/elected'] === 1
  const isLeading = isElected && (metrics['registrar/registry_size_bytes'] ?? 0) > 0
  return {
    state: isLeading ? 'leading' : isElected ? 'elected-not-recovered' : 'standby',
    recovered: metrics['registrar/log/recovered'] === 1,
    hasOverlayLogRecovered: getOverlayLogRecoveredMetric(metrics) !== 0,
    logMemberCount: metrics['registrar/log/ensemble_size'],
    uptimeSeconds: metrics['master/uptime_secs'] ?? 0,
    unreachable: metrics['master/slaves_unreachable'] ?? 0,
    used: {
      cpus: metrics['master/cpus_percent'] ?? 0,
      memory: metrics['master/mem_percent'] ?? 0,
      disk: metrics['master/disk_percent'] ?? 0,
    },
  }
}

/** Fetches the cluster's name (`MESOS_CLUSTER`) from the leading master. */
export async function fetchMesosClusterName(master: HttpService): Promise<string | undefined> {
  return (await fetchLargeServiceJson(master, '/state-summary', z.object({ cluster: z.string().optional() }))).cluster
}

/**
 * Returns the leader according to this master: the host in the `Location` of `/redirect` (`//host:port/…`), or
 * undefined if it knows none (503). A dead leader is reported until its ZooKeeper session expires.
 */
export async function fetchReportedLeader(masterClient: HttpService): Promise<string | undefined> {
  const redirectResponse: ServiceResponse = await masterClient.request({ path: '/redirect' })
  const locationHeader = redirectResponse.headers.location
  if (redirectResponse.status === 307 && locationHeader) return /^(?:https?:)?\/\/([^/:]+)/.exec(locationHeader)?.[1]
  if (redirectResponse.status === 503) return undefined
  parseJsonResponse(masterClient, '/redirect', redirectResponse, z.never())
  return undefined
}

/** Fetches the Mesos version. Every master answers `/version`, not only the leader. */
export async function fetchMesosVersion(master: HttpService): Promise<string> {
  return (await fetchServiceJson(master, '/version', z.object({ version: z.string() }))).version
}

export const isOlderMesosVersion = (version: string, otherVersion: string): boolean =>
  version.localeCompare(otherVersion, 'en', { numeric: true }) < 0
