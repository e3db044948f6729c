// With TLS between the members, lets them shake hands as the next election would. Open connections outlive a certificate.

import type { Problem } from '../../../base/findings.ts'
import { formatShortList, formatUtcMinute } from '../../../base/text/format.ts'
import { mergeNodeProblems } from '../../../base/text/node-problems.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import { isZooFlagOn } from '../../../formats/zookeeper/zoo-cfg.ts'
import { omitFalse } from '../../../plan/builders.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { getEnsembleMember } from '../../context/ensemble-kind.ts'
import type { ZookeeperSetup } from '../../ensemble/installation.ts'
import { listClassPath } from '../../ensemble/processes.ts'
import { parseQuorumTls, quorumTlsScript } from '../../ensemble/quorum-tls.ts'
import { inspectMemberHost } from '../zookeeper/ensemble.ts'
import { type ElectionScope, isRunning } from './election-problems.ts'
import type { ElectionCandidate, ElectionSurvey } from './election-survey.ts'

const warningDays = 30

export const renewCertificates =
  'renew or correct the stores of ssl.quorum in zoo.cfg. A member reads them when it starts, or at once with sslQuorumReloadCertFiles=true'

interface MemberOutcome {
  readonly node: NodeName
  readonly failures: readonly string[]
  /** Certificates that end soon. */
  readonly warnings: readonly string[]
  readonly isTried: boolean
  /** True if a certificate could end soon without a warning. */
  readonly isExpiryUnknown?: boolean
}

export interface Handshakes {
  readonly problems: readonly Problem[]
  readonly warnings: readonly string[]
  readonly gaps: readonly string[]
}

const isOn = (setup: ZookeeperSetup | undefined, key: string): boolean => isZooFlagOn(setup?.settings.get(key))
const takesTls = (setup: ZookeeperSetup | undefined): boolean =>
  isOn(setup, 'sslQuorum') || isOn(setup, 'portUnification')

/**
 * A member that restarts greets all others. Otherwise each greets the next, which meets every store on a disk and every
 * certificate in a running server once.
 */
export async function tryHandshakes(
  ctx: ClusterContext,
  survey: ElectionSurvey,
  scope: ElectionScope,
): Promise<Handshakes> {
  const members = survey.masters.filter(
    ({ name }) =>
      scope.masters.includes(name) && isRunning(survey, name, 'zookeeper') && takesTls(ctx.setupAtLogin?.get(name)),
  )
  const outcomes = await Promise.all(
    members.flatMap((member, index) => {
      if (scope.restarting !== undefined && member.name !== scope.restarting) return []
      const others = [...members.slice(index + 1), ...members.slice(0, index)]
      const peers = others.flatMap(({ name }) => member.zookeeperPeers.filter(peer => peer.name === name))
      return scope.restarting ? greet(ctx, member, peers, false) : greet(ctx, member, peers.slice(0, 1), true)
    }),
  )
  const merge = (key: 'failures' | 'warnings') =>
    mergeNodeProblems(outcomes.flatMap(outcome => outcome[key].map(message => ({ node: outcome.node, message }))))
  const untried = outcomes.flatMap(({ node, isTried }) => (isTried ? [] : node))
  const unread = outcomes.flatMap(({ node, isTried, isExpiryUnknown }) => (isTried && isExpiryUnknown ? node : []))
  return {
    problems: merge('failures').map(message => ({ message, suggestion: renewCertificates })),
    warnings: merge('warnings'),
    gaps: omitFalse(
      untried.length > 0 && `TLS not tried from ${formatShortList(untried)}`,
      unread.length > 0 && `keytool could not read the certificate's expiry date on ${formatShortList(unread)}`,
    ),
  }
}

async function greet(
  ctx: ClusterContext,
  { name: node, zookeeperPeers }: ElectionCandidate,
  peers: ElectionCandidate['zookeeperPeers'],
  keepsRunning: boolean,
): Promise<MemberOutcome> {
  const setup = await inspectMemberHost(ctx, node)
  const { process, config, properties = new Map() } = setup
  if (!process || !isOn(setup, 'sslQuorum')) return { node, failures: [], warnings: [], isTried: true }
  // Its Java and its stores are not on the host.
  if (setup.container) return { node, failures: [], warnings: [], isTried: false }
  const own = keepsRunning ? zookeeperPeers.find(({ name }) => name === node) : undefined
  const toTarget = ({ host, electionPort }: (typeof peers)[number]) => `${host}/${electionPort}`
  const output = await runScriptOrThrow(await ctx.hosts.host(node), 'shaking hands with its peers', quorumTlsScript, {
    runAs: { user: getEnsembleMember(ctx, node).runAs },
    variables: {
      ...{
        pid: process.pid,
        config,
        java: process.argv[0] ?? 'java',
        ownPort: own ? `${own.host}:${own.electionPort}` : '',
      },
      // A folder may hold settings that make the client write into the server's log.
      classPath: listClassPath(process)
        .filter(entry => /(\.jar|\*)$/.test(entry))
        .join(':'),
    },
    args: peers.map(toTarget),
    timeoutMs: 240_000,
  })
  const { getHandshake, storedUntil, shownUntil } = parseQuorumTls(output, [...properties.keys()])
  const handshakes = peers.map(peer => ({ peer: peer.name, ...getHandshake(toTarget(peer)) }))
  const describeEnd = (end: Date | undefined, withinDays: number, which = `the certificate of ${node}`) =>
    end !== undefined &&
    end.getTime() < Date.now() + withinDays * 86_400_000 &&
    `${which} ${end.getTime() < Date.now() ? 'has expired at' : 'expires at'} ${formatUtcMinute(end.toISOString())}`
  const expiry = describeEnd(storedUntil, 0)
  return {
    node,
    failures: expiry
      ? [expiry]
      : handshakes.flatMap(handshake =>
          handshake.is === 'failed' ? `TLS from ${node} to ${handshake.peer} fails: ${handshake.reason}` : [],
        ),
    warnings: omitFalse(
      describeEnd(storedUntil, warningDays) ||
        describeEnd(shownUntil, warningDays, `the certificate that ${node} has read at its start`),
    ),
    isTried: handshakes.every(({ is }) => is !== 'not-tried'),
    isExpiryUnknown: storedUntil === undefined || (own !== undefined && shownUntil === undefined),
  }
}
