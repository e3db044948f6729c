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
  const changedNodes = (await listFailedLogins(ctx)).filter(hasNewHostKey).map(({ node }) => node)
  if (changedNodes.length > 0 && fingerprints.length === 0 && !process.stdin.isTTY)
    throw newHostKeysError(changedNodes, suggest`then add one flag for each:  --fingerprint SHA256:…`).withMissingFlags(
      ...changedNodes.map(node => ({ name: 'fingerprint', value: 'SHA256:…', question: `The fingerprint of ${node}` })),
    )
  const results: TrustNodeResult[] = []
  const fingerprintText = fingerprints.length > 0 ? fingerprints.join(' ') : undefined
  for (const node of changedNodes) results.push(await trustNodeHostKey(ctx, node, fingerprintText))
  return results
}

const hasNewHostKey = ({ node, error }: FailedLogin): boolean => getUntrustedHostKey(node, error) !== undefined

const newHostKeysError = (nodes: readonly NodeName[], ...suggestions: readonly Suggestion[]): DcosctlError =>
  refusedError(
    `${formatFullList(nodes)} ${nodes.length === 1 ? 'has a new host key' : 'have new host keys'}.`,
    suggest`to see the fingerprints, run this on the console of each machine:  ${showHostKeysCommand}`,
    ...suggestions,
  )

/**
 * Logs in to every master, and names all that the operator has to accept first.
 * @throws DcosctlError REFUSED
 */
export async function requireAllMasters(ctx: ClusterContext, accepted: readonly AcceptedRisk[]): Promise<void> {
  const failedLogins = await listFailedLogins(ctx)
  const changedNodes = failedLogins.filter(hasNewHostKey).map(({ node }) => node)
  if (changedNodes.length > 0)
    throw newHostKeysError(
      changedNodes,
      '--plan saves nothing; leave it out, and you are asked for them before you see the plan',
      suggest`or write any new addresses into the cluster file, and save each key first:  dcosctl node trust ${changedNodes.slice(0, 1)}`,
    )
  const [otherFailure] = failedLogins.filter(
    ({ error }) => !(error instanceof EmptyMasterError || error instanceof OtherClusterIdError),
  )
  if (otherFailure && !(otherFailure.error instanceof NodeError)) throw otherFailure.error
  if (otherFailure)
    throw new DcosctlError('REFUSED', {
      what: `A recovery needs every master, since any may have the newest data: ${errorMessage(otherFailure.error).replace(/\.$/, '')}.`,
      state: 'Nothing was changed.',
      next: [
        `start ${otherFailure.node}, or put a new machine at its address`,
        suggest`or name the address of its new machine:  --new-address ${otherFailure.node}=ADDRESS`,
      ],
      cause: otherFailure.error,
    })
  const identities = failedLogins.map(({ node, error }) => ({
    node,
    isEmpty: error instanceof EmptyMasterError,
    otherId: error instanceof OtherClusterIdError ? error.clusterId : undefined,
  }))
  requireAccepted(listIdentityRisks(identities, ctx.file.cluster.id), accepted)
  if (failedLogins[0]) throw failedLogins[0].error
}

interface MasterIdentity {
  readonly node: NodeName
  readonly isEmpty: boolean
  readonly otherId: string | undefined
}

export function listIdentityRisks(masters: readonly MasterIdentity[], clusterId: string): readonly Risk[] {
  const subject = (group: readonly MasterIdentity[]) =>
    `${formatFullList(group.map(({ node }) => node))} ${group.length === 1 ? 'has' : 'have'}`
  const emptyMasters = masters.filter(({ isEmpty }) => isEmpty)
  const risks: Risk[] = []
  if (emptyMasters.length > 0) {
    const description = `${subject(emptyMasters)} no DC/OS role or cluster id: only the host key and the address show that this is the right machine.`
    risks.push({ name: emptyMachineAcceptFlagValue, description })
  }
  for (const [id, group] of Map.groupBy(masters, ({ otherId }) => otherId)) {
    if (id === undefined) continue
    const description = `${subject(group)} the cluster id ${id}, not ${clusterId}. Newly installed masters draw a new id, but so has another cluster. A recovery replaces all their data.`
    risks.push({ name: getClusterIdRisk(id), description })
  }
  return risks
}
