// Restores a master's Exhibitor TLS files from a backup. Without them Exhibitor starts without TLS, and can't reach the
// other masters (dcos/dcos bootstrap_exhibitor_tls.py).

import { openBackupObjectPinnedByDigest } from '../../../backup/read/open-pinned-object.ts'
import { pinBackupObjectByName } from '../../../backup/read/pinned-object.ts'
import { refusedError } from '../../../base/errors.ts'
import { readScript } from '../../../base/shell/script.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { exhibitorKeyStores, exhibitorTlsFolder } from '../../../cluster/dcos/exhibitor.ts'
import { runAsRootOnNode } from '../../../cluster/discovery/nodes/node.ts'
import { findNewestBackup } from '../../../cluster/discovery/store/newest-backup.ts'
import { readTarEntries } from '../../../formats/tar.ts'
import type { PinnedBackupObject } from '../../../plan/actions/backup.ts'
import type { NodeName } from '../../../plan/types.ts'
import { readStreamToBuffer } from '../../../store/bytes.ts'
import { fetchNodeDcosInventory } from './inventory.ts'

/**
 * Finds the TLS files in the newest signed backup that has this master's files.
 * @throws DcosctlError REFUSED, or USAGE without an identity
 */
export async function findExhibitorTlsFilesInBackup(
  ctx: ClusterContext,
  node: NodeName,
  identityPath: string | undefined,
): Promise<PinnedBackupObject> {
  const store = await ctx.store()
  const nodeTarName = `nodes/${node}.tar`
  const { newest } = await findNewestBackup(ctx, ({ manifest }) =>
    manifest.objects.some(({ name }) => name.startsWith(nodeTarName)),
  )
  const nodeTar = newest && pinBackupObjectByName(store.where, newest.manifest, nodeTarName, { identity: identityPath })
  const tlsFiles = nodeTar && (await extractTlsFiles((await openBackupObjectPinnedByDigest(ctx, nodeTar)).plain()))
  if (nodeTar && exhibitorKeyStores.every(keyStoreName => tlsFiles?.has(keyStoreName))) return nodeTar
  throw refusedError(
    `Exhibitor uses TLS on the other masters. ${node} lacks its files for that, and ${newest ? `so does backup ${newest.backup}` : 'no recent signed backup has them'}.`,
    `copy them to ${exhibitorTlsFolder} on ${node}, and try again`,
    suggest`see the backups:  dcosctl backup list`,
  )
}

const tlsFileNames = [...exhibitorKeyStores, 'root-cert.pem', 'client-cert.pem', 'client-key.pem']
const maxFileBytes = 1024 * 1024

/**
 * Extracts Exhibitor's TLS files from a tar archive. Takes only the known file names, because an archive made on a node
 * is not trusted.
 */
export async function extractTlsFiles(nodeFilesTar: AsyncIterable<unknown>): Promise<ReadonlyMap<string, Buffer>> {
  const bytesByFileName = new Map<string, Buffer>()
  for await (const entry of readTarEntries(nodeFilesTar)) {
    const name = tlsFileNames.find(
      tlsFileName => entry.header.name.replace(/^(\.\/)?/, '/') === `${exhibitorTlsFolder}/${tlsFileName}`,
    )
    if (name && entry.header.type === 'file') bytesByFileName.set(name, await readStreamToBuffer(entry, maxFileBytes))
    else for await (const _ of entry);
  }
  return bytesByFileName
}

/**
 * The folder where the TLS files are written first, because DC/OS treats the real folder as complete as soon as it
 * exists.
 */
const stagingFolder = `${exhibitorTlsFolder}.new`

const makeFolderScript = readScript(import.meta, '../scripts/make-tls-folder.sh')
const placeFolderScript = readScript(import.meta, '../scripts/place-tls-folder.sh')

export const restoreExhibitorTlsHandler: ActionHandler<'restore-exhibitor-tls'> = {
  probe: async ({ node }, ctx) => ((await fetchNodeDcosInventory(ctx, node)).hasTls ? 'in-place' : 'absent'),

  async perform({ node, source }, ctx) {
    const tlsBytesByFileName = await extractTlsFiles((await openBackupObjectPinnedByDigest(ctx, source)).plain())
    const runAsRoot = (script: string) =>
      runAsRootOnNode(ctx, node, script, {
        purpose: "installing Exhibitor's certificates",
        variables: { staging: stagingFolder, folder: exhibitorTlsFolder },
        timeoutMs: 60_000,
      })
    await runAsRoot(makeFolderScript)
    const host = await ctx.hosts.host(node)
    // Write the files as root. Exhibitor's unit gives the key stores to its group, which may not exist yet.
    for (const [tlsFileName, fileBytes] of tlsBytesByFileName)
      await host.put(`${stagingFolder}/${tlsFileName}`, fileBytes, {
        runAs: 'root',
        mode: tlsFileName.endsWith('-cert.pem') ? 0o644 : 0o600,
      })
    await runAsRoot(placeFolderScript)
    return `${tlsBytesByFileName.size} files from backup ${source.backup}`
  },
}
