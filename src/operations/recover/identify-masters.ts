// Makes sure that the machines at the masters' addresses are the ones to recover.

import { emptyMachineAcceptFlagValue } from '../../../runbooks/reinstall.ts'
import { DcosctlError, errorMessage, refusedError } from '../../base/errors.ts'
import { formatFullList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { getUntrustedHostKey, NodeError, showHostKeysCommand } from '../../clients/ssh/errors.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { EmptyMasterError, OtherClusterIdError } from '../../cluster/context/dcos-kind.ts'
import { requireAccepted } from '../../plan/require-accepted.ts'
import type { Risk } from '../../plan/risks.ts'
import type { Acceptance, NodeName } from '../../plan/types.ts'
import { type TrustNodeResult, trustNodeHostKey } from '../nodes/trust-node.ts'
import { getClusterIdRisk } from './acceptances.ts'

interface FailedLogin {
  readonly node: NodeName
  readonly error: unknown
}

async function listFailedLogins(ctx: ClusterContext): Promise<readonly FailedLogin[]> {
  const loginFailurePromises = listMasterNames(ctx).map(masterName =>
    ctx.hosts.host(masterName).then(
      () => [],
      (error: unknown) => [{ node: masterName, error }],
    ),
  )
  return (await Promise.all(loginFailurePromises)).flat()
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
  const newKeyNodes = (await listFailedLogins(ctx)).filter(hasNewHostKey).map(({ node }) => node)
  if (newKeyNodes.length > 0 && fingerprints.length === 0 && !ctx.reporter.canAsk())
    throw newHostKeysError(newKeyNodes, suggest`then add one flag for each:  --fingerprint SHA256:…`).withMissingFlags(
      ...newKeyNodes.map(node => ({ name: 'fingerprint', value: 'SHA256:…', question: `The fingerprint of ${node}` })),
    )
  const trustResults: TrustNodeResult[] = []
  const joinedFingerprints = fingerprints.length > 0 ? fingerprints.join(' ') : undefined
  for (const node of newKeyNodes) trustResults.push(await trustNodeHostKey(ctx, node, joinedFingerprints))
  return trustResults
}

const hasNewHostKey = ({ node, error }: FailedLogin): boolean => getUntrustedHostKey(node, error) !== undefined

const newHostKeysError = (newKeyNodes: readonly NodeName[], ...extraSuggestions: readonly Suggestion[]): DcosctlError =>
  refusedError(
    `${formatFullList(newKeyNodes)} ${newKeyNodes.length === 1 ? 'has a new host key' : 'have new host keys'}.`,
    suggest`to see the fingerprints, run this on the console of each machine:  ${showHostKeysCommand}`,
    ...extraSuggestions,
  )

/**
 * Logs in to every master, and names all that the operator has to accept first.
 * @throws DcosctlError REFUSED
 */
export async function requireAllMasters(ctx: ClusterContext, acceptances: readonly Acceptance[]): Promise<void> {
  const failedLogins = await listFailedLogins(ctx)
  const newKeyNodes = failedLogins.filter(hasNewHostKey).map(({ node }) => node)
  if (newKeyNodes.length > 0)
    throw newHostKeysError(
      newKeyNodes,
      '--plan saves nothing; leave it out, and you are asked for them before you see the plan',
      suggest`or write any new addresses into the cluster file, and save each key first:  dcosctl node trust ${newKeyNodes.slice(0, 1)}`,
    )
  const [otherLoginFailure] = failedLogins.filter(
    ({ error }) => !(error instanceof EmptyMasterError || error instanceof OtherClusterIdError),
  )
  if (otherLoginFailure && !(otherLoginFailure.error instanceof NodeError)) throw otherLoginFailure.error
  if (otherLoginFailure)
    throw new DcosctlError('REFUSED', {
      what: `A recovery needs every master, since any may have the newest data: ${errorMessage(otherLoginFailure.error).replace(/\.$/, '')}.`,
      state: 'Nothing was changed.',
      next: [
        `start ${otherLoginFailure.node}, or put a new machine at its address`,
        suggest`or name the address of its new machine:  --new-address ${otherLoginFailure.node}=ADDRESS`,
      ],
      cause: otherLoginFailure.error,
    })
  const masterIdentities = failedLogins.map(({ node, error }) => ({
    node,
    isEmptyMachine: error instanceof EmptyMasterError,
    otherClusterId: error instanceof OtherClusterIdError ? error.clusterId : undefined,
  }))
  requireAccepted(listIdentityRisks(masterIdentities, ctx.file.cluster.id), acceptances)
  if (failedLogins[0]) throw failedLogins[0].error
}

interface MasterIdentity {
  readonly node: NodeName
  readonly isEmptyMachine: boolean
  readonly otherClusterId: string | undefined
}

export function listIdentityRisks(masterIdentities: readonly MasterIdentity[], ownClusterId: string): readonly Risk[] {
  const formatNodesHave = (masterGroup: readonly MasterIdentity[]) =>
    `${formatFullList(masterGroup.map(({ node }) => node))} ${masterGroup.length === 1 ? 'has' : 'have'}`
  const emptyMasters = masterIdentities.filter(({ isEmptyMachine }) => isEmptyMachine)
  const risks: Risk[] = []
  if (emptyMasters.length > 0) {
    const emptyMachineRiskText = `${formatNodesHave(emptyMasters)} no DC/OS role or cluster id: only the host key and the address show that this is the right machine.`
    risks.push({
      name: emptyMachineAcceptFlagValue,
      description: emptyMachineRiskText,
      extent: emptyMasters.map(({ node }) => node),
    })
  }
  for (const [otherClusterId, masterGroup] of Map.groupBy(masterIdentities, ({ otherClusterId }) => otherClusterId)) {
    if (otherClusterId === undefined) continue
    const otherClusterRiskText = `${formatNodesHave(masterGroup)} the cluster id ${otherClusterId}, not ${ownClusterId}. Newly installed masters draw a new id, but so has another cluster. A recovery replaces all their data.`
    risks.push({
      name: getClusterIdRisk(otherClusterId),
      description: otherClusterRiskText,
      extent: masterGroup.map(({ node }) => node),
    })
  }
  return risks
}
