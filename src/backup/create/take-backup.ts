// Takes a backup: copies all its objects, then writes the manifest.
// Without a manifest nothing counts as a backup. A retry first removes what a killed attempt left.

import { hostname } from 'node:os'
import { because, Failed } from '../../base/errors.ts'
import { sayBytes } from '../../base/text/bytes.ts'
import { dcosctlVersion } from '../../base/version.ts'
import type { Does } from '../../cluster/context/does.ts'
import { plannedStore } from '../../cluster/context/planned-store.ts'
import { backupTime } from '../../cluster/discovery/backup-time.ts'
import { InDoubt } from '../../engine/errors.ts'
import { fingerprint } from '../../formats/ssh-key.ts'
import { backupFolder, deleteLeftover } from '../../store/backup-folder.ts'
import { type BackupWriter, backupWriter } from '../../store/backup-writer.ts'
import { readManifest } from '../../store/backups.ts'
import { znodeKinds } from '../../store/gaps.ts'
import { hasKind } from '../../store/manifest.ts'
import { saySigned, whoSigned } from '../../store/signed.ts'
import { sayLogs } from '../read/restorable-text.ts'
import { copyObject } from './copy-object.ts'

export const takeBackup: Does<'take-backup'> = {
  async look(_action, world, { run }) {
    const store = await world.store()
    const { name } = world.file.cluster
    const seen = await readManifest(store, name, run)
    if (!('manifest' in seen))
      return seen.missing ? 'absent' : { unclear: `there is a manifest for ${run}, but ${seen.problem}` }
    // Check the signature, so that write access to the store is not enough to fake a backup. Without a usable key, our
    // own backup is unsigned too.
    const signed = await whoSigned(store, name, seen.manifest, await world.signing.trusted())
    if (signed.by === 'trusted' || (await world.signing.ownKey()).is === 'unusable') return 'in-place'
    return { unclear: `there is a backup ${run} in ${store.where}, but it is ${saySigned(signed)}` }
  },

  async perform({ way, objects, absent, encryption, mayLack = false, store: meant }, world, { run, signal, say }) {
    const store = await plannedStore(world, meant)
    const { cluster } = world.file
    await deleteLeftover(store, backupFolder(cluster, run))
    const started = await backupTime(world)
    const own = await world.signing.ownOrNewKey()
    const writer = backupWriter({
      store,
      cluster,
      backup: run,
      encryption: encryption === 'none' ? 'none' : (await import('../../store/age.ts')).ageFor(encryption),
      readBack: true,
      signedBy: own.is === 'usable' ? own.key : 'nobody',
    })
    try {
      let bytes = 0
      const missing = [...absent]
      for (const object of objects) {
        const facts = await copyObject(world, writer, object, { run, signal, say, mayLack })
        if ('why' in facts) {
          missing.push(facts)
          say(`not included: ${facts.what}: ${facts.why}`)
          continue
        }
        bytes += facts.bytes
        say(`${facts.name}: ${sayBytes(facts.bytes)}`)
        if (hasKind(facts, 'replicated-logs')) for (const line of sayLogs({ objects: [facts] })) say(line)
      }
      const finished = (await backupTime(world)).toISOString()
      await writer.commit({
        dcosctl: dcosctlVersion,
        started: started.toISOString(),
        finished,
        host: hostname(),
        way,
        absent: way === 'api' ? [...missing, znodeKinds] : missing,
      })
      const signed =
        own.is === 'usable' ? `signed by ${fingerprint(own.key.publicKey)}` : `NOT SIGNED: ${own.path}: ${own.why}`
      const taken = objects.length - missing.length + absent.length
      return `backup ${run}: ${taken} objects, ${sayBytes(bytes)}, ${signed}`
    } catch (error) {
      throw await cleanedUp(writer, error)
    }
  },
}

/** Removes the incomplete backup, and reports if that fails too. */
async function cleanedUp(writer: BackupWriter, error: unknown): Promise<unknown> {
  try {
    await writer.discard()
    return error
  } catch (leftBehind) {
    if (error instanceof InDoubt) return error
    return new Failed(`${because(error)} (and what was written could not be removed: ${because(leftBehind)})`, {
      cause: error,
    })
  }
}
