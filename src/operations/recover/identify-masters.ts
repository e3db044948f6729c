// Makes sure that the machines at the masters' addresses are the ones to recover.

import { emptyMachineAcceptFlagValue } from '../../../runbooks/reinstall.ts'
import { DcosctlError, errorMessage, refusedError } from '../../base/errors.ts'
import { formatFullList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { getUntrustedHostKey, NodeError, showHostKeysCommand } from '../../clients/ssh/errors.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { EmptyMasterError, OtherClusterIdError } from '../../cluster/context/dcos-kind.ts'
import type { AcceptedRisk, NodeName } from '../../plan/types.ts'
import { type TrustNodeResult, trustNodeHostKey } from '../nodes/trust-node.ts'
import { type Risk, requireAccepted } from '../restore/risks.ts'
import { getClusterIdRisk } from './acceptances.ts'

interface FailedLogin {
  readonly node: NodeName
  readonly error: unknown
}

async function listFailedLogins(ctx: ClusterContext): Promise<readonly FailedLogin[]> {
  const logins = listMasterNames(ctx).map(node =>
    ctx.hosts.host(node).then(
      () => [],
      (error: unknown) => [{ node, error }],
    ),
  )
  return (await Promise.all(logins)).flat()
}

/**
 * Compares each new host key of a master with a fingerprint from the operator, and saves it. Logins see the saved keys
 * only in a new context.
 * @throws DcosctlError REFUSED
 */
export async function trustNewMasterHostKeys(
  ctx: ClusterContext,
  fingerprints: readonly string[],
): Promise<readonly TrustNodeResult[]> {
  const changed = (await listFailedLogins(ctx)).filter(hasNewHostKey).map(({ node }) => node)
  if (changed.length > 0 && fingerprints.length === 0 && !process.stdin.isTTY)
    throw newHostKeysError(changed, suggest`then add one flag for each:  --fingerprint SHA256:…`).withMissingFlags(
      ...changed.map(node => ({ name: 'fingerprint', value: 'SHA256:…', question: `The fingerprint of ${node}` })),
    )
  const trusted: TrustNodeResult[] = []
  const given = fingerprints.length > 0 ? fingerprints.join(' ') : undefined
  for (const node of changed) trusted.push(await trustNodeHostKey(ctx, node, given))
  return trusted
}

const hasNewHostKey = ({ node, error }: FailedLogin): boolean => getUntrustedHostKey(node, error) !== undefined

const newHostKeysError = (nodes: readonly NodeName[], ...next: readonly Suggestion[]): DcosctlError =>
  refusedError(
    `${formatFullList(nodes)} ${nodes.length === 1 ? 'has a new host key' : 'have new host keys'}.`,
    suggest`have the fingerprints read on the console, or by whoever installed the machines:  ${showHostKeysCommand}`,
    ...next,
  )

/**
 * Logs in to every master, and names all that the operator has to accept first.
 * @throws DcosctlError REFUSED
 */
export async function requireAllMasters(ctx: ClusterContext, accepted: readonly AcceptedRisk[]): Promise<void> {
  const failed = await listFailedLogins(ctx)
  const changed = failed.filter(hasNewHostKey).map(({ node }) => node)
  if (changed.length > 0)
    throw newHostKeysError(
      changed,
      '--plan saves nothing; leave it out, and you are asked for them before you see the plan',
      suggest`or write any new addresses into the cluster file, and save each key first:  dcosctl node trust ${changed.slice(0, 1)}`,
    )
  const [other] = failed.filter(
    ({ error }) => !(error instanceof EmptyMasterError || error instanceof OtherClusterIdError),
  )
  if (other && !(other.error instanceof NodeError)) throw other.error
  if (other)
    throw new DcosctlError('REFUSED', {
      what: `A recovery needs every master, since any may have the newest data: ${errorMessage(other.error).replace(/\.$/, '')}.`,
      state: 'Nothing was changed.',
      next: [
        `start ${other.node}, or put a new machine at its address`,
        suggest`or name the address of its new machine:  --new-address ${other.node}=ADDRESS`,
      ],
      cause: other.error,
    })
  const identities = failed.map(({ node, error }) => ({
    node,
    isEmpty: error instanceof EmptyMasterError,
    otherId: error instanceof OtherClusterIdError ? error.clusterId : undefined,
  }))
  requireAccepted(listIdentityRisks(identities, ctx.file.cluster.id), accepted)
  if (failed[0]) throw failed[0].error
}

interface MasterIdentity {
  readonly node: NodeName
  readonly isEmpty: boolean
  readonly otherId: string | undefined
}

export function listIdentityRisks(masters: readonly MasterIdentity[], clusterId: string): readonly Risk[] {
  const subject = (those: readonly MasterIdentity[]) =>
    `${formatFullList(those.map(({ node }) => node))} ${those.length === 1 ? 'has' : 'have'}`
  const empty = masters.filter(({ isEmpty }) => isEmpty)
  const risks: Risk[] = []
  if (empty.length > 0) {
    const description = `${subject(empty)} no DC/OS role or cluster id: only the host key and the address show that this is the right machine.`
    risks.push({ name: emptyMachineAcceptFlagValue, description })
  }
  for (const [id, those] of Map.groupBy(masters, ({ otherId }) => otherId)) {
    if (id === undefined) continue
    const description = `${subject(those)} the cluster id ${id}, not ${clusterId}. Newly installed masters draw a new id, but so has another cluster. A recovery replaces all their data.`
    risks.push({ name: getClusterIdRisk(id), description })
  }
  return risks
}
