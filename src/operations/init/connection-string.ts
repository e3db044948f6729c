// Asks the servers of a connection string for `init --connect`, before the cluster file is written.

import {
  DcosctlError,
  errorMessage,
  findErrorSuggestion,
  ignoreMissing,
  refusedError,
  usageError,
} from '../../base/errors.ts'
import type { Reporter } from '../../base/reporter.ts'
import { type Suggestion, suggest, uniqueSuggestions } from '../../base/text/suggestion.ts'
import { toAdviceWithFlags } from '../../clients/zookeeper/session/login-advice.ts'
import { connectionStringFileSchema } from '../../cluster/config/schema.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { createClusterContext } from '../../cluster/context/open.ts'
import { toUserFacingError } from '../../cluster/context/operator-error.ts'
import { listTopLevelZnodes, readServerLines } from '../../cluster/discovery/zookeeper/top-znodes.ts'
import {
  AwaitingQuorumError,
  fetchZookeeperState,
  StrayServerError,
  ZookeeperDownError,
  ZookeeperUnaskableError,
} from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { ZookeeperHangsUpError } from '../../cluster/discovery/zookeeper/zookeeper-socket.ts'
import {
  type ConnectionString,
  formatConnectionString,
  parseConnectionString,
} from '../../formats/zookeeper/connection-string.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { ZookeeperSecuritySettings } from './zookeeper-security.ts'

interface ConnectedServer {
  readonly name: string
  readonly address: string
  readonly mode: string
}

export interface ConnectedEnsemble {
  /** The connection string, with every port. */
  readonly connect: string
  readonly servers: readonly ConnectedServer[]
  readonly notes: readonly string[]
}

/**
 * Checks that every server serves, that they are one ensemble, and that a session can read it.
 * @param mayLackChroot true if the ensemble is to get a backup, which creates the chroot
 * @param viaSettings the keys `via` and `ssh` of the cluster file
 * @throws DcosctlError USAGE, REFUSED
 */
export async function queryServersOfConnectionString(
  reporter: Reporter,
  connectionString: string,
  zkSecurity: ZookeeperSecuritySettings | undefined,
  mayLackChroot: boolean,
  viaSettings: object = {},
): Promise<ConnectedEnsemble> {
  const parsedConnection = parseConnectionString(connectionString)
  if ('problem' in parsedConnection)
    throw usageError(`--connect ${parsedConnection.problem}.`, suggest`for example:  --connect zk1:2181,zk2:2181/solr`)
  const connect = formatConnectionString(parsedConnection)
  const cluster = { name: 'zookeeper', id: '00000000-0000-0000-0000-000000000000' }
  const clusterFile = connectionStringFileSchema.parse({
    kind: 'zookeeper',
    cluster,
    connect,
    zookeeper: zkSecurity,
    ...viaSettings,
  })
  await using ctx = createClusterContext(clusterFile, process.env, reporter)
  return await queryServers(ctx, parsedConnection, mayLackChroot)
}

async function queryServers(
  ctx: ClusterContext,
  parsedConnection: ConnectionString,
  mayLackChroot: boolean,
): Promise<ConnectedEnsemble> {
  const connect = formatConnectionString(parsedConnection)
  const servers = await queryEveryServer(ctx).catch(withFlags)
  assertOneEnsemble(servers)
  if (!(await listTopLevelZnodes(ctx).catch(withFlags)) && !mayLackChroot)
    throw refusedError(
      `${parsedConnection.chroot} does not exist on these servers.`,
      'check the end of the connection string',
      suggest`or, to restore it from a backup, add:  --from STORE`,
    )
  const ensembleMemberCount = (await readServerLines(ctx).catch(() => [])).length
  const unnamedServersNote = `The ensemble has ${ensembleMemberCount} servers. dcosctl checks only those that you name.`
  return { connect, servers, notes: ensembleMemberCount > servers.length ? [unnamedServersNote] : [] }
}

function withFlags(cause: unknown): never {
  const error = toUserFacingError(cause)
  if (!(error instanceof DcosctlError) || error.code !== 'REFUSED') throw error
  throw error.withSuggestions(error.next.map(toAdviceWithFlags))
}

async function queryEveryServer(ctx: ClusterContext): Promise<readonly ConnectedServer[]> {
  const serverResults = await Promise.allSettled(
    ctx.file.masters.map(async ({ name, address }) => ({
      name,
      address,
      mode:
        (await ignoreMissing(fetchZookeeperState(ctx, name), error => error instanceof StrayServerError))?.mode ??
        'standalone',
    })),
  )
  const errors = serverResults.flatMap((result): unknown[] => (result.status === 'rejected' ? [result.reason] : []))
  if (errors.length === 0) return serverResults.flatMap(result => (result.status === 'fulfilled' ? [result.value] : []))
  const suggestions = errors.flatMap(error => findErrorSuggestion(error) ?? [])
  throw refusedError(
    [...new Set(errors.map(error => `${errorMessage(error).replace(/\.$/, '')}.`))],
    ...uniqueSuggestions(suggestions),
    ...omitFalse<Suggestion>(
      // A port hangs up on the protocol that it does not speak.
      errors.some(
        error =>
          error instanceof ZookeeperHangsUpError ||
          (error instanceof ZookeeperDownError && !(error instanceof AwaitingQuorumError)),
      ) &&
        (ctx.file.zookeeper.tls
          ? "name the servers' secureClientPort, or leave out the flags for TLS"
          : suggest`if the port takes TLS, add:  --tls-ca FILE --tls-cert FILE --tls-key FILE`),
      errors.some(error => error instanceof AwaitingQuorumError) &&
        'start the other servers of the ensemble, or make sure that they reach each other',
      !errors.every(error => error instanceof ZookeeperUnaskableError || error instanceof AwaitingQuorumError) &&
        'init needs every server that you name: correct the connection string, or start the server',
    ),
  )
}

/** @throws DcosctlError REFUSED */
function assertOneEnsemble(servers: readonly ConnectedServer[]): void {
  const leadingServers = servers.filter(({ mode }) => mode === 'leader' || mode === 'standalone')
  if (servers.length > 1 && (leadingServers.length > 1 || leadingServers.some(({ mode }) => mode === 'standalone')))
    throw refusedError(
      `These servers are not one ensemble: ${servers.map(({ address, mode }) => `${address} is ${mode}`).join(', ')}.`,
      'name the servers of one ensemble, each once',
    )
}
