// Collects the support files, lists them for the operator, and writes the archive.

import { join } from 'node:path'
import { Encrypter } from 'age-encryption'
import { pack } from 'tar-stream'
import { errorMessage, refusedError, usageError } from '../../base/errors.ts'
import { writeFileAtomically } from '../../base/files/atomic-write.ts'
import { formatBytes } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { formatTable } from '../../base/text/table.ts'
import { writeStderr } from '../../base/text/terminal.ts'
import { canPromptUser, promptUser } from '../../cli/prompt-user.ts'
import { listKnownSecrets } from '../../cluster/config/known-secrets.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { createAgeEncrypter } from '../../store/age.ts'
import { bytesToStream, readStreamToBuffer } from '../../store/bytes.ts'
import { compressStream } from '../../store/compress.ts'
import { collectSupportFiles, type LogPeriod, type SupportFile } from './collect.ts'

/**
 * Writes the support archive and returns its path.
 * @throws DcosctlError REFUSED if the operator cancels, USAGE if it can't be written
 */
export async function writeSupportArchive(
  ctx: ClusterContext,
  logPeriod: LogPeriod,
  outputFolder: string,
  recipients: readonly string[] = [],
): Promise<{ readonly file: string }> {
  const { file } = ctx
  const ageRecipients = recipients.length > 0 ? recipients : file.encryption === 'none' ? [] : (file.encryption ?? [])
  assertValidRecipients(ageRecipients)
  const supportFiles = await collectSupportFiles(ctx, logPeriod, await listKnownSecrets(file, process.env))
  const now = new Date()
  const archiveBaseName = `dcosctl-support-${file.cluster.name}-${now.toISOString().slice(0, 19).replaceAll(':', '')}Z`
  const { extension, bytes } = await packSupportArchive(supportFiles, archiveBaseName, ageRecipients, now)
  const archivePath = join(outputFolder, archiveBaseName + extension)
  writeStderr(`${formatArchiveContents(supportFiles)}\n\n`)
  if (ageRecipients.length === 0)
    writeStderr('Whoever gets this archive can read it. To encrypt it for somebody:  --recipient age1…\n')
  if (canPromptUser()) {
    const promptReply = await promptUser(`Press Enter to write ${archivePath}, or Ctrl-C to stop: `)
    if (promptReply === undefined) throw refusedError('You stopped before the archive was written.')
  }
  try {
    await writeFileAtomically(archivePath, bytes, 0o600)
  } catch (error) {
    throw usageError(`The archive can't be written: ${errorMessage(error)}.`)
  }
  return { file: archivePath }
}

/**
 * Validates the age recipients before anything is collected.
 * @throws DcosctlError USAGE
 */
function assertValidRecipients(ageRecipients: readonly string[]): void {
  for (const ageRecipient of ageRecipients) {
    try {
      new Encrypter().addRecipient(ageRecipient)
    } catch {
      throw usageError(
        `${ageRecipient} is not an age recipient.`,
        suggest`it begins with age1; see that of a key:  age-keygen -y FILE`,
      )
    }
  }
}

export function formatArchiveContents(supportFiles: readonly SupportFile[]): string {
  const tableRows = supportFiles.map(({ name, text, collectionError, countByKind: redactions }) => [
    name,
    formatBytes(Buffer.byteLength(text)),
    collectionError ??
      [...redactions].map(([kind, count]) => `removed: ${kind}${count === 1 ? '' : ` (${count} times)`}`).join(', '),
  ])
  return formatTable(['file', 'size', ''], tableRows, [32, 9], false)
}

/** The size limit for a support archive in memory. It is only a safeguard: the collected files are far smaller. */
const maxArchiveBytes = 1024 * 1024 * 1024

/** Packs the files, encrypted if there are recipients. */
async function packSupportArchive(
  files: readonly SupportFile[],
  topFolderName: string,
  recipients: readonly string[],
  now: Date,
): Promise<{ readonly extension: string; readonly bytes: Uint8Array }> {
  const tarPack = pack()
  for (const { name, text } of files) tarPack.entry({ name: `${topFolderName}/${name}`, mode: 0o600, mtime: now }, text)
  tarPack.finalize()
  const small = compressStream(bytesToStream(await readStreamToBuffer(tarPack, maxArchiveBytes)))
  if (recipients.length === 0) return { extension: '.tar.zst', bytes: await readStreamToBuffer(small, maxArchiveBytes) }
  const encryptedStream = createAgeEncrypter(recipients)(small)
  return { extension: '.tar.zst.age', bytes: await readStreamToBuffer(encryptedStream, maxArchiveBytes) }
}
