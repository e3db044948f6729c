// Notifies the operator when the key that signs backups is new or unusable.

import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { formatSshPublicKey, sshKeyFingerprint } from '../../formats/ssh-key.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { addNotes } from '../../plan/notes.ts'
import { parseSigner } from '../../store/signed.ts'

export async function addSigningKeyNoteToPlan(ctx: ClusterContext, plan: DcosPlan): Promise<DcosPlan> {
  const signingKeyNote = await signatureNote(ctx)
  const isNeedless = signingKeyNote === undefined || plan.notes.some(({ text }) => text === signingKeyNote)
  return isNeedless ? plan : addNotes(plan, [signingKeyNote])
}

/** Returns the plan's note about the signing key, or undefined if none is needed. */
async function signatureNote({ signing: keyring, file }: ClusterContext): Promise<string | undefined> {
  const keyStatus = await keyring.ownKey()
  if (keyStatus.kind === 'unusable') return formatUnsignedWarning(keyStatus)
  if (keyStatus.kind === 'missing') return `The backup is signed with a new key, which is made at ${keyStatus.path}.`
  const { publicKey, comment } = keyStatus.key
  if (file.signers.some(signerEntry => parseSigner(signerEntry).publicKey.equals(publicKey))) return undefined
  return `Other accounts and hosts do not trust this account's backups until the cluster file lists its key under \`signers\`: ${signerLine(comment, publicKey)}`
}

const formatUnsignedWarning = ({ path, reason }: { readonly path: string; readonly reason: string }): string =>
  `The backup will not be signed: ${path}: ${reason}. To restore it, you will have to accept that.`

/** Formats a key as a line of an `allowed_signers` file. */
const signerLine = (keyOwner: string, publicKey: Buffer): string => `${keyOwner} ${formatSshPublicKey(publicKey)}`

/**
 * Creates the signing key if there is none, and prints its fingerprint for the operator to keep.
 * Returns a sentence for those who don't see that, if anything was printed.
 */
export async function ensureSigningKey(
  { signing: keyring, file }: ClusterContext,
  printNotice: (notice: string) => void,
): Promise<string | undefined> {
  const wasKeyMissing = (await keyring.ownKey()).kind === 'missing'
  const signingKeyStatus = await keyring.ownOrNewKey()
  if (signingKeyStatus.kind === 'unusable') {
    printNotice(`Warning: ${formatUnsignedWarning(signingKeyStatus)}`)
    return formatUnsignedWarning(signingKeyStatus)
  }
  if (!wasKeyMissing) return undefined
  const { publicKey, comment } = signingKeyStatus.key
  const quotedSignerLine = `'${signerLine(comment, publicKey)}'`
  const trustInstruction =
    file.signers.length > 0
      ? `add this entry to \`signers\` in the cluster file:\n  ${quotedSignerLine}`
      : `add this line to the cluster file:\n  signers: [${quotedSignerLine}]`
  printNotice(`This account now has a key that signs its backups. Keep its fingerprint
elsewhere. If this host is lost, it proves which backups are yours:
  ${sshKeyFingerprint(publicKey)}
For others to trust them, ${trustInstruction}`)
  return `This account had no signing key, and now signs with ${sshKeyFingerprint(publicKey)}.`
}
