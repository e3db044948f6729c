// Signs a backup, if it is still the one that you confirmed.

import { OperationError } from '../../base/errors.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { backupReplacedSincePlanningError, openStoreNamedInPlan } from '../../cluster/context/planned-store.ts'
import { sshKeyFingerprint } from '../../formats/ssh-key.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { bytesToStream } from '../../store/bytes.ts'
import { getStoredBytes, manifestDigest } from '../../store/manifest.ts'
import { readManifest } from '../../store/read-manifest.ts'
import { checkBackupSignature, createBackupSignature, getSignatureKey } from '../../store/signed.ts'

export const signBackupHandler: ActionHandler<'sign-backup'> = {
  async probe(action, ctx) {
    const { store, manifest } = await loadConfirmedManifest(action, ctx)
    const signedStatus = await checkBackupSignature(store, ctx.file.cluster.name, manifest, await ctx.signing.trusted())
    return signedStatus.by === 'trusted' ? 'in-place' : 'absent'
  },

  async perform(action, ctx) {
    const { store, manifest } = await loadConfirmedManifest(action, ctx)
    const ownKey = await ctx.signing.ownOrNewKey()
    if (ownKey.kind === 'unusable') throw new OperationError(`${ownKey.path}: ${ownKey.reason}`)
    const { name } = ctx.file.cluster
    // A good signature stays, because its owner trusts the backup by it.
    const isSigned = (await checkBackupSignature(store, name, manifest, [])).by === 'unknown-signer'
    const fileKey = getSignatureKey(name, action.backup, isSigned ? sshKeyFingerprint(ownKey.key.publicKey) : undefined)
    await store.put(fileKey, bytesToStream(Buffer.from(createBackupSignature(getStoredBytes(manifest), ownKey.key))))
    const signedStatus = await checkBackupSignature(store, ctx.file.cluster.name, manifest, await ctx.signing.trusted())
    if (signedStatus.by !== 'trusted') throw new OperationError(`${fileKey} does not read back as it was written`)
    return `signed by ${signedStatus.name}, ${signedStatus.fingerprint}`
  },
}

async function loadConfirmedManifest(
  { store: storeLocation, backup, manifest: plannedManifestDigest }: ActionOf<'sign-backup'>,
  ctx: ClusterContext,
) {
  const store = await openStoreNamedInPlan(ctx, storeLocation)
  const manifestResult = await readManifest(store, ctx.file.cluster.name, backup)
  if (!('manifest' in manifestResult)) throw new OperationError(`${backup}: ${manifestResult.problem}`)
  if (manifestDigest(manifestResult.manifest) !== plannedManifestDigest) throw backupReplacedSincePlanningError(backup)
  return { store, manifest: manifestResult.manifest }
}
