// Restores a master's Exhibitor TLS files from a backup. Without them Exhibitor starts without TLS, and can't reach the
// other masters (dcos/dcos bootstrap_exhibitor_tls.py).
import { openSource } from '../../../backup/read/open-source.ts'
import { pinnedNamed } from '../../../backup/read/pinned-object.ts'
import { refused } from '../../../base/errors.ts'
import { rootFolderFunctions } from '../../../clients/ssh/other-user.ts'
import type { Does } from '../../../cluster/context/does.ts'
import type { World } from '../../../cluster/context/world.ts'
import { keyStores, tlsFolder } from '../../../cluster/dcos/exhibitor.ts'
import { newestBackup } from '../../../cluster/discovery/newest-backup.ts'
import { askAsRoot } from '../../../cluster/discovery/node.ts'
import { tarEntries } from '../../../formats/tar.ts'
import type { BackupSource } from '../../../plan/actions.ts'
import type { NodeName } from '../../../plan/types.ts'
import { collected } from '../../../store/bytes.ts'
import { inventoryOf } from './inventory.ts'

/**
 * Finds the TLS files in the newest signed backup that has this master's files.
 * @throws DcosctlError REFUSED, or USAGE without an identity
 */
export async function pinTlsFiles(world: World, node: NodeName, identity: string | undefined): Promise<BackupSource> {
  const store = await world.store()
  const archive = `nodes/${node}.tar`
  const { newest } = await newestBackup(world, ({ manifest }) =>
    manifest.objects.some(({ name }) => name.startsWith(archive)),
  )
  const source = newest && pinnedNamed(store.where, newest.manifest, archive, { identity })
  const files = source && (await tlsFilesIn((await openSource(world, source)).plain()))
  if (source && keyStores.every(name => files?.has(name))) return source
  throw refused(
    `Exhibitor uses TLS on the other masters. ${node} lacks its files for that, and ${newest ? `so does backup ${newest.backup}` : 'no recent signed backup has them'}.`,
    `copy them to ${tlsFolder} on ${node}, and try again`,
    'see the backups:  dcosctl backup list',
  )
}

const names = [...keyStores, 'root-cert.pem', 'client-cert.pem', 'client-key.pem']
const largestFile = 1024 * 1024

/** Extracts only the known file names, because an archive made on a node is not trusted. */
export async function tlsFilesIn(tar: AsyncIterable<unknown>): Promise<ReadonlyMap<string, Buffer>> {
  const files = new Map<string, Buffer>()
  for await (const entry of tarEntries(tar)) {
    const name = names.find(each => entry.header.name.replace(/^(\.\/)?/, '/') === `${tlsFolder}/${each}`)
    if (name && entry.header.type === 'file') files.set(name, await collected(entry, largestFile))
    else for await (const _ of entry);
  }
  return files
}

/** Files are staged here first, because DC/OS treats the real folder as complete as soon as it exists. */
const staging = `${tlsFolder}.new`

export const restoreExhibitorTls: Does<'restore-exhibitor-tls'> = {
  look: async ({ node }, world) => ((await inventoryOf(world, node)).hasTls ? 'in-place' : 'absent'),

  async perform({ node, source }, world) {
    const files = await tlsFilesIn((await openSource(world, source)).plain())
    const run = (script: string) =>
      askAsRoot(world, node, `set -e; umask 022\n${script}`, {
        purpose: "installing Exhibitor's certificates",
        timeoutMs: 60_000,
      })
    await run(`${rootFolderFunctions}rootsFolder ${staging}`)
    const host = await world.hosts.host(node)
    // Write the files as root. Exhibitor's unit gives the key stores to its group, which may not exist yet.
    for (const [name, bytes] of files)
      await host.put(`${staging}/${name}`, bytes, { as: 'root', mode: name.endsWith('-cert.pem') ? 0o644 : 0o600 })
    await run(`chmod 755 ${staging}; mv -T --backup=numbered ${staging} ${tlsFolder}; sync`)
    return `${files.size} files from backup ${source.backup}`
  },
}
