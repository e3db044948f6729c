// Opens the inputs of `backup diff`: backups, or the live cluster.

import { backupObjects, zookeeperObject } from '../../../runbooks/backup.ts'
import { wrongUsage } from '../../base/errors.ts'
import { marathonInfo } from '../../clients/marathon/marathon.ts'
import { masterVersion } from '../../clients/mesos/master.ts'
import { decrypterFor } from '../../cluster/config/identity-file.ts'
import { isEnsemble } from '../../cluster/context/kind.ts'
import { serviceOn, type World } from '../../cluster/context/world.ts'
import { surveyEnsemble } from '../../cluster/discovery/ensemble.ts'
import { survey } from '../../cluster/discovery/survey.ts'
import { withPipe } from '../../cluster/discovery/zookeeper-pipe.ts'
import type { PlannedObject } from '../../plan/actions.ts'
import { hasKind, type Manifest } from '../../store/manifest.ts'
import { openObject } from '../../store/open-object.ts'
import { saySigned, whoSigned } from '../../store/signed.ts'
import type { Store } from '../../store/store.ts'
import { sourceOf } from '../objects/sources.ts'
import { readableBackup } from '../read/find-backup.ts'
import { type DiffSource, type SourceObject, wantedKinds } from './opened-snapshot.ts'

/** @throws DcosctlError USAGE if an identity is missing; CHECK_FAILED for another cluster */
export async function backupSource(
  world: World,
  store: Store,
  named: string,
  identity: string | undefined,
): Promise<DiffSource> {
  const { cluster } = world.file
  const manifest = await readableBackup(world, named)
  const name = manifest.backup
  if (manifest.encryption !== 'none' && identity === undefined) {
    throw wrongUsage(
      `${name} is encrypted, and no identity was given to open it.`,
      'name the file that age-keygen wrote:  --identity FILE',
    )
  }
  const signed = await whoSigned(store, cluster.name, manifest, await world.signing.trusted())
  const decrypt = identity === undefined ? undefined : await decrypterFor(identity)
  return {
    name,
    says: `${name}, taken ${manifest.finished}, ${saySigned(signed)}`,
    versions: versionsIn(manifest),
    objects: manifest.objects
      .map(
        (object): SourceObject => ({
          name: object.name,
          kind: object.content.kind,
          plainBytes: object.plainBytes,
          content: () => object.content,
          open: async () => openObject({ store, cluster: cluster.name, backup: name }, object, decrypt),
        }),
      )
      .filter(({ kind }) => wantedKinds.includes(kind)),
  }
}

function versionsIn({ objects }: Manifest): DiffSource['versions'] {
  const of = (kind: 'mesos-state' | 'marathon-info') => objects.find(object => hasKind(object, kind))?.content.version
  return { Mesos: of('mesos-state'), Marathon: of('marathon-info') }
}

/**
 * Reads from the live cluster the objects that a backup would copy.
 * @throws DcosctlError REFUSED if the cluster can't be queried
 */
export async function liveSource(world: World, signal: AbortSignal): Promise<DiffSource> {
  const objects = (await liveObjects(world)).filter(({ what }) => wantedKinds.includes(what))
  const on = (what: string) => objects.find(object => object.what === what)?.from
  const mesos = on('mesos-registry')
  const marathon = on('marathon-groups')
  return {
    name: 'live',
    says: `the cluster now, ${new Date().toISOString()}`,
    versions: {
      Mesos: mesos && (await masterVersion(serviceOn(world, mesos, 'mesos'))),
      Marathon: marathon && (await marathonInfo(serviceOn(world, marathon, 'marathon'))).version,
    },
    objects: objects.map(object => liveObject(world, object, signal)),
  }
}

async function liveObjects(world: World): Promise<readonly PlannedObject[]> {
  if (!isEnsemble(world)) return backupObjects(await survey(world), 'files')
  const { from, orElse } = await surveyEnsemble(world)
  // Open a session to force a log entry. An idle ensemble has logged nothing since its election, so no copy would reach
  // its zxid.
  await withPipe(world, async () => {}, { masters: [from] })
  return [zookeeperObject('files', { from, orElse })]
}

/** A placeholder for the run id: a comparison is not a run, and keeps no copies on nodes. */
const noRun = 'diff'

function liveObject(world: World, object: PlannedObject, signal: AbortSignal): SourceObject {
  let opened: Awaited<ReturnType<typeof sourceOf>> | undefined
  return {
    name: object.name,
    sources: 1 + (object.orElse?.length ?? 0),
    kind: object.what,
    plainBytes: undefined,
    content() {
      if (!opened) throw new Error('the content is known once it was read')
      return opened.content()
    },
    async open() {
      opened = await sourceOf(world, object, signal, noRun)
      return opened.plain
    },
  }
}
