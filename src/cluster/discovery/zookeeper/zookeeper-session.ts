// Connects to ZooKeeper through the masters' SSH connections, or directly by a connection string.

import { setTimeout as pause } from 'node:timers/promises'
import { refusedError } from '../../../base/errors.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { withWaitIndicator } from '../../../base/text/waiting.ts'
import { bootTimeClock } from '../../../clients/zookeeper/session/clock.ts'
import type { SessionOptions } from '../../../clients/zookeeper/session/connection.ts'
import { NoZookeeperServerError } from '../../../clients/zookeeper/session/errors.ts'
import { sendSrvrCommand } from '../../../clients/zookeeper/session/four-letter.ts'
import { withSaslLogin } from '../../../clients/zookeeper/session/sasl.ts'
import { openZookeeperSession, type ZookeeperSession } from '../../../clients/zookeeper/session/session.ts'
import { containsQuorum } from '../../../plan/facts/quorum.ts'
import type { NodeName } from '../../../plan/types.ts'
import { getChroot } from '../../config/connect.ts'
import { readSecret } from '../../config/secret-source.ts'
import { durationToSeconds } from '../../config/time-limits.ts'
import { loadZookeeperTlsContext } from '../../config/zookeeper-tls.ts'
import { oncePerContext } from '../../context/cache.ts'
import { type ClusterContext, listMasterNames } from '../../context/cluster-context.ts'
import { getClusterKindAdapter, listZookeeperVoters } from '../../context/kind.ts'
import { isConnectionFailure } from '../outage.ts'
import { isKnownDiverged } from './diverged-members.ts'
import { isStray } from './stray-members.ts'
import { strayServerError } from './zookeeper-server.ts'
import { openZookeeperSocket, ZookeeperHangsUpError } from './zookeeper-socket.ts'

/**
 * Waits until the SSH login to one of these masters succeeds, if the cluster is reached over SSH.
 * @throws NodeError if none of them can be reached
 */
export async function loginToAnyMaster(ctx: ClusterContext, masterNames: readonly NodeName[]): Promise<void> {
  try {
    await Promise.any(masterNames.map(async masterName => getClusterKindAdapter(ctx).logIn(ctx, masterName)))
  } catch (error) {
    throw error instanceof AggregateError ? error.errors[0] : error
  }
}

/** To open a session is a write, even for a command that only reads. @throws DcosctlError REFUSED */
function refuseIfWriteEndsQuorum(ctx: ClusterContext): void {
  const memberNames = listMasterNames(ctx)
  const doomedNames = memberNames.filter(candidateName => ctx.setupAtLogin?.get(candidateName)?.endsAtNextWrite)
  const survivorNames = memberNames.filter(candidateName => !doomedNames.includes(candidateName))
  if (doomedNames.length === 0 || containsQuorum(listZookeeperVoters(ctx), survivorNames)) return
  throw refusedError(
    `ZooKeeper on ${doomedNames.join(', ')} can't create its log in version-2, and would end at the next write, even at a new session.`,
    suggest`see how to repair the folders:  dcosctl check members-can-lead`,
  )
}

/**
 * Returns the options for connecting to ZooKeeper through SSH. Logs in first, because that can take longer than
 * ZooKeeper's time-out.
 * @throws NodeError if the login fails
 */
export async function buildZookeeperConnectionOptions(ctx: ClusterContext, masters: readonly NodeName[]) {
  await loginToAnyMaster(ctx, masters)
  refuseIfWriteEndsQuorum(ctx)
  const { auth, sasl, tls, sessionTimeout } = ctx.file.zookeeper
  // Load the files now: later, a mistake in them would look like a server that is down.
  if (tls) await loadZookeeperTlsContext(tls, process.env)
  const login = sasl && { user: sasl.user, password: await readSecret('The SASL password', sasl.password, process.env) }
  // Try diverged members last: they may lack the lock, or the znodes that a restore compares with.
  const sortedMasters = masters.toSorted((a, b) => Number(isKnownDiverged(ctx, a)) - Number(isKnownDiverged(ctx, b)))
  return {
    endpoints: sortedMasters.map(masterName => ({
      name: masterName,
      async connect(timeoutMs: number) {
        const socket = await openZookeeperSocket(ctx, masterName, timeoutMs)
        if (isStray(ctx, masterName)) {
          socket.on('error', () => {}).destroy()
          throw strayServerError(masterName)
        }
        return login ? withSaslLogin(socket, login) : socket
      },
    })),
    timeoutMs: durationToSeconds(sessionTimeout) * 1000,
    chroot: getChroot(ctx.file),
    ...(auth ? { auth: await readSecret('The ZooKeeper credentials', auth, process.env) } : {}),
  }
}

/**
 * Returns the options for a ZooKeeper session through any master.
 * @throws NodeError if no master can be reached
 */
export const buildZookeeperSessionOptions = async (ctx: ClusterContext): Promise<SessionOptions> => ({
  ...(await buildZookeeperConnectionOptions(ctx, listMasterNames(ctx))),
  clock: bootTimeClock,
})

const portTimeoutMs = 5000
/** A server hangs up at once, and the session has already waited for a frozen one. */
const hangUpTimeoutMs = 2000

/**
 * Opens a session. Callers take `NoZookeeperServerError` to mean that ZooKeeper is down, and go on without its lock.
 * If the tunnel to a running master fails or its server hangs up, and the masters that can't be asked could form a
 * quorum, ZooKeeper may still be up. Then this throws that error instead.
 */
export async function openSessionOrReportTunnelFailure<T>(
  ctx: ClusterContext,
  openSession: (options: SessionOptions) => Promise<T>,
): Promise<T> {
  const sessionOptions = await buildZookeeperSessionOptions(ctx)
  try {
    return await openSession(sessionOptions)
  } catch (error) {
    if (!(error instanceof NoZookeeperServerError)) throw error
    const portProbes = await Promise.all(listMasterNames(ctx).map(masterName => probeZookeeperPort(ctx, masterName)))
    const failedProbes = portProbes.filter(portProbe => portProbe !== 'works')
    const failedTunnelProbe = failedProbes.find(failedProbe => failedProbe !== 'no-login')
    const failedMasters = listMasterNames(ctx).filter((_, masterIndex) => portProbes[masterIndex] !== 'works')
    if (failedTunnelProbe && containsQuorum(listZookeeperVoters(ctx), failedMasters)) throw failedTunnelProbe.error
    if (failedProbes.length === portProbes.length) await loginToAnyMaster(ctx, listMasterNames(ctx))
    throw error
  }
}

interface SessionOverrides extends Partial<Pick<SessionOptions, 'chroot' | 'triesEachServerOnce'>> {
  /** Set to get NoZookeeperServerError even if it is the tunnels that fail. */
  readonly skipsDiagnosis?: true
  /** The only master to connect to. */
  readonly through?: NodeName | undefined
}

const getPool = oncePerContext((): { spares?: ZookeeperSession[] } => ({}))
const getSpares = (ctx: ClusterContext, { chroot }: SessionOverrides) =>
  (chroot === undefined ? getPool(ctx) : {}).spares

/** During `work`, a session that has served its purpose waits for the next user, who may be the lock. */
export function reuseZookeeperSession<T>(ctx: ClusterContext, work: () => Promise<T>): Promise<T> {
  const spares: ZookeeperSession[] = []
  getPool(ctx).spares = spares
  return work().finally(() => {
    delete getPool(ctx).spares
    return Promise.all(spares.map(session => session.close()))
  })
}

/** Runs `useSession` with a session that nobody else uses meanwhile. It must leave no ephemeral znode. */
export async function withZookeeperSession<T>(
  ctx: ClusterContext,
  useSession: (session: ZookeeperSession) => Promise<T>,
  overrides: SessionOverrides = {},
): Promise<T> {
  const session = await acquireSession(ctx, overrides)
  const result = await useSession(session).catch((error: unknown) => session.close().then(() => Promise.reject(error)))
  if (!getSpares(ctx, overrides)?.push(session)) await session.close()
  return result
}

/** Returns a spare session or a new one. The caller closes it. */
export async function acquireSession(ctx: ClusterContext, overrides: SessionOverrides = {}): Promise<ZookeeperSession> {
  refuseIfWriteEndsQuorum(ctx) // Also for a spare, since more members may be known by now.
  const spares = getSpares(ctx, overrides) ?? []
  const spareIndex = spares.findIndex(session => isAsGoodAsNew(ctx, session))
  const [spare] = spareIndex < 0 ? [] : spares.splice(spareIndex, 1)
  if (spare) return spare
  const isWanted = ({ name }: { readonly name: string }) => name === (overrides.through ?? name)
  const open = (options: SessionOptions) =>
    openZookeeperSession({ ...options, ...overrides, endpoints: options.endpoints.filter(isWanted) })
  if (overrides.skipsDiagnosis) return open(await buildZookeeperSessionOptions(ctx))
  return withWaitIndicator('a session in', 'ZooKeeper', openSessionOrReportTunnelFailure(ctx, open))
}

/** Reads don't extend the lease of a session, so a lock would begin with what is left of it. */
const isAsGoodAsNew = (ctx: ClusterContext, { state, aliveUntil, timeoutMs }: ZookeeperSession): boolean =>
  state.kind === 'connected' &&
  !isKnownDiverged(ctx, state.serverName) &&
  aliveUntil - bootTimeClock.monotonic() > timeoutMs * (2 / 3)

/** Like `withZookeeperSession`, but gives up as soon as each server was tried. */
export const withQuickSession = <T>(ctx: ClusterContext, use: (session: ZookeeperSession) => Promise<T>): Promise<T> =>
  withZookeeperSession(ctx, use, { triesEachServerOnce: true, skipsDiagnosis: true })

async function probeZookeeperPort(
  ctx: ClusterContext,
  node: NodeName,
): Promise<'works' | 'no-login' | { readonly error: unknown }> {
  // The session has just tried every master, so don't wait again for a login that has not succeeded.
  const pendingSshSuccess = getClusterKindAdapter(ctx)
    .logIn(ctx, node)
    .then(
      () => true,
      () => false,
    )
  if (!(await Promise.race([pendingSshSuccess, pause(1000, false, { ref: false })]))) return 'no-login'
  try {
    // A server without a quorum hangs up on sessions too, but answers this.
    await sendSrvrCommand(await openZookeeperSocket(ctx, node, portTimeoutMs), hangUpTimeoutMs)
    return 'works'
  } catch (error) {
    return isConnectionFailure(error) || error instanceof ZookeeperHangsUpError ? { error } : 'works'
  }
}
