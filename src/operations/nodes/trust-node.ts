// `node trust`: saves a node's new host key, but only if it matches the fingerprint that the operator supplies.

import { refusedError } from '../../base/errors.ts'
import { prefixSuggestion, suggest } from '../../base/text/suggestion.ts'
import { wrapWithoutBreakingCommand } from '../../base/text/wrap.ts'
import { getUntrustedHostKey, showHostKeysCommand } from '../../clients/ssh/errors.ts'
import { getSshKeyType } from '../../clients/ssh/known-hosts.ts'
import { replaceHostKey } from '../../clients/ssh/replace-host-key.ts'
import { bootstrapHostName, type ClusterContext } from '../../cluster/context/cluster-context.ts'
import { sshKeyFingerprint } from '../../formats/ssh-key.ts'
import { resolveNodeSelection } from './choose-nodes.ts'

export interface TrustNodeResult {
  readonly node: string
  /** The saved key, or null if the node's key has not changed. */
  readonly saved: { readonly fingerprint: string; readonly file: string } | null
}

/**
 * Verifies and saves a new or changed host key. Nothing is sent to the machine until then.
 * @throws DcosctlError REFUSED
 */
export async function trustNodeHostKey(
  ctx: ClusterContext,
  nodeArg: string,
  givenFingerprints: string | undefined,
): Promise<TrustNodeResult> {
  const [node = nodeArg] = nodeArg === bootstrapHostName ? [] : await resolveNodeSelection(ctx, { names: [nodeArg] })
  const untrustedOfferedKey = await ctx.hosts.host(node).then(
    () => undefined,
    (error: unknown) => {
      const untrustedKey = getUntrustedHostKey(node, error)
      if (untrustedKey) return untrustedKey
      throw error
    },
  )
  if (!untrustedOfferedKey) return { node, saved: null }
  const instructions = suggest`this on the console of ${node}, or ask whoever installed it:  ${showHostKeysCommand}`
  if (givenFingerprints === undefined && !ctx.reporter.canAsk())
    throw refusedError(
      `The new key of ${node} has to be compared first.`,
      prefixSuggestion('to see its fingerprints, run ', instructions),
      suggest`then add the one that ends with (${formatKeyType(untrustedOfferedKey.key)}):  --fingerprint SHA256:…`,
    )
  const pastedFingerprintText =
    givenFingerprints ??
    (await ctx.reporter.ask(
      [
        ...wrapWithoutBreakingCommand(prefixSuggestion('Run ', instructions)),
        `Paste its ${formatKeyType(untrustedOfferedKey.key)} fingerprint: `,
      ].join('\n'),
    ))
  if (!pastedFingerprintText?.split(/\s+/).includes(sshKeyFingerprint(untrustedOfferedKey.key)))
    throw refusedError(
      `That is not the ${formatKeyType(untrustedOfferedKey.key)} key of the machine that answers as ${node}.`,
      `give the fingerprint that ends with (${formatKeyType(untrustedOfferedKey.key)})`,
      `if you did, and copied it right, find out which machine has the address ${untrustedOfferedKey.host}`,
    )
  await replaceHostKey(untrustedOfferedKey)
  return { node, saved: { fingerprint: sshKeyFingerprint(untrustedOfferedKey.key), file: untrustedOfferedKey.file } }
}

/** Returns the key type as ssh-keygen prints it, such as `ED25519`. */
const formatKeyType = (publicKey: Buffer): string =>
  getSshKeyType(publicKey.toString('base64'))
    .replace(/^ssh-|-sha2.*/, '')
    .toUpperCase()
