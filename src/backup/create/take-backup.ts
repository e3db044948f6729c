// Takes a backup: copies all its objects, then writes the manifest.
// Without a manifest nothing counts as a backup. A retry first removes what a killed attempt left.

import { hostname } from 'node:os'
import { errorMessage, OperationError } from '../../base/errors.ts'
import { formatBytes } from '../../base/text/bytes.ts'
import { toStoredSuggestion } from '../../base/text/suggestion.ts'
import { dcosctlVersion } from '../../base/version.ts'
import type { ActionHandler } from '../../cluster/context/action-handler.ts'
import { openStoreNamedInPlan } from '../../cluster/context/planned-store.ts'
import { getSkewCorrectedBackupTime } from '../../cluster/discovery/backup-time.ts'
import { StepInDoubtError } from '../../engine/errors.ts'
import { sshKeyFingerprint } from '../../formats/ssh-key.ts'
import { deleteIncompleteBackup, getBackupFolder } from '../../store/backup-folder.ts'
import { type BackupWriter, createBackupWriter } from '../../store/backup-writer.ts'
import { apiBackupLacksContainerAndTtlNote } from '../../store/gaps.ts'
import { hasObjectKind } from '../../store/manifest.ts'
import { readManifest } from '../../store/read-manifest.ts'
import { checkBackupSignature, formatSignatureStatus } from '../../store/signed.ts'
import { describeReplicatedLogProblems } from '../read/restorable-text.ts'
import { describeUnprovenZnodes } from '../read/unproven-znodes.ts'
import { copyBackupObject } from './copy-object.ts'

export const takeBackupHandler: ActionHandler<'take-backup'> = {
  async probe(_action, ctx, { run }) {
    const store = await ctx.store()
    const { name } = ctx.file.cluster
    const result = await readManifest(store, name, run)
    if (!('manifest' in result))
      return result.missing ? 'absent' : { unclear: `there is a manifest for ${run}, but ${result.problem}` }
    // Check the signature, so that write access to the store is not enough to fake a backup. Without a usable key, our
    // own backup is unsigned too.
    const signed = await checkBackupSignature(store, name, result.manifest, await ctx.signing.trusted())
    if (signed.by === 'trusted' || (await ctx.signing.ownKey()).is === 'unusable') return 'in-place'
    return { unclear: `there is a backup ${run} in ${store.where}, but it is ${formatSignatureStatus(signed)}` }
  },

  async perform({ way, objects, absent, encryption, mayLack = false, store: meant }, ctx, { run, signal, log }) {
    const store = await openStoreNamedInPlan(ctx, meant)
    const { cluster } = ctx.file
    await deleteIncompleteBackup(store, getBackupFolder(cluster, run))
    const started = await getSkewCorrectedBackupTime(ctx)
    const own = await ctx.signing.ownOrNewKey()
    const writer = createBackupWriter({
      store,
      cluster,
      backup: run,
      encryption: encryption === 'none' ? 'none' : (await import('../../store/age.ts')).createAgeEncrypter(encryption),
      readBack: true,
      signedBy: own.is === 'usable' ? own.key : 'nobody',
    })
    try {
      let bytes = 0
      const missing = [...absent]
      for (const object of objects) {
        const facts = await copyBackupObject(ctx, writer, object, { run, signal, log, mayLack })
        if ('why' in facts) {
          missing.push(facts)
          log(`not included: ${facts.what}: ${facts.why}`)
          continue
        }
        bytes += facts.bytes
        log(`${facts.name}: ${formatBytes(facts.bytes)}`)
        if (hasObjectKind(facts, 'zookeeper-znodes'))
          for (const line of describeUnprovenZnodes(facts.content)) log(line)
        if (hasObjectKind(facts, 'replicated-logs'))
          for (const line of describeReplicatedLogProblems({ objects: [facts] })) log(toStoredSuggestion(line))
      }
      const finished = (await getSkewCorrectedBackupTime(ctx)).toISOString()
      await writer.commit({
        dcosctl: dcosctlVersion,
        started: started.toISOString(),
        finished,
        host: hostname(),
        way,
        absent: way === 'api' ? [...missing, apiBackupLacksContainerAndTtlNote] : missing,
      })
      const signed =
        own.is === 'usable'
          ? `signed by ${sshKeyFingerprint(own.key.publicKey)}`
          : `NOT SIGNED: ${own.path}: ${own.why}`
      const taken = objects.length - missing.length + absent.length
      return `backup ${run}: ${taken} objects, ${formatBytes(bytes)}, ${signed}`
    } catch (error) {
      throw await discardAfterError(writer, error)
    }
  },
}

/** Removes the incomplete backup, and reports if that fails too. */
async function discardAfterError(writer: BackupWriter, error: unknown): Promise<unknown> {
  try {
    await writer.discard()
    return error
  } catch (leftBehind) {
    if (error instanceof StepInDoubtError) return error
    return new OperationError(
      `${errorMessage(error)} (and what was written could not be removed: ${errorMessage(leftBehind)})`,
      {
        cause: error,
      },
    )
  }
}
