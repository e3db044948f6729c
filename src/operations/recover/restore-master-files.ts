// Puts a master's own files back: certificates, secrets, and settings that no installer provides.
import { dirname } from 'node:path/posix'
import { openBackupObjectPinnedByDigest } from '../../backup/read/open-pinned-object.ts'
import { OperationError } from '../../base/errors.ts'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { formatCount } from '../../base/text/format.ts'
import { wrapScriptAsWriter } from '../../clients/ssh/other-user.ts'
import type { ActionHandler } from '../../cluster/context/cluster-context.ts'
import { installedDcosFiles } from '../../cluster/dcos/installed-dcos.ts'
import { masterOwnFiles, masterOwnFolders } from '../../cluster/dcos/master-files.ts'
import { runAsRootOnNode } from '../../cluster/discovery/nodes/node.ts'
import { readTarEntries } from '../../formats/tar.ts'
import { readStreamToBuffer, sha256Hex } from '../../store/bytes.ts'

interface MasterFile {
  /** The path, relative to the root. */
  readonly path: string
  readonly mode: number
  readonly bytes: Buffer
}

export interface MasterArchive {
  readonly files: readonly MasterFile[]
  /** The texts of the files that say which DC/OS the master ran, by path. */
  readonly facts: ReadonlyMap<string, string>
  /** Entries in the listed folders that are not put back: links, and unusual names. */
  readonly skipped: readonly string[]
}

const maxFiles = 1000
const maxTotalBytes = 64 * 1024 * 1024

const isListed = (archivePath: string): boolean =>
  masterOwnFiles.includes(archivePath) || masterOwnFolders.some(ownFolder => archivePath.startsWith(`${ownFolder}/`))

const isOrdinaryPath = (path: string): boolean => path.split('/').every(name => /^(?!\.\.?$)[\w.@+=,-]+$/.test(name))

/**
 * Takes the files to put back out of `nodes/NAME.tar`. The archive was made on a node, so it is not trusted: only
 * names on a fixed list are taken, and no links, owners or special modes.
 * @throws Error if the archive is damaged, or has too many or too large files
 */
export async function readMasterArchive(tarStream: AsyncIterable<unknown>): Promise<MasterArchive> {
  const fileByPath = new Map<string, MasterFile>()
  const installFileTextByPath = new Map<string, string>()
  const skippedPaths: string[] = []
  const privateFolders: string[] = []
  let remainingByteBudget = maxTotalBytes
  for await (const tarEntry of readTarEntries(tarStream)) {
    const { name, type, mode = 0o600 } = tarEntry.header
    const entryPath = name.replace(/^\.\//, '').replace(/\/$/, '')
    const describesDcos = installedDcosFiles.includes(entryPath)
    if (fileByPath.size + skippedPaths.length + privateFolders.length > maxFiles)
      throw new OperationError(`the archive of a master has more than ${maxFiles} files to put back`)
    if (type === 'file' && (describesDcos || (isListed(entryPath) && isOrdinaryPath(entryPath)))) {
      const fileContent = await readStreamToBuffer(tarEntry, remainingByteBudget)
      remainingByteBudget -= fileContent.length
      if (describesDcos) installFileTextByPath.set(entryPath, fileContent.toString('utf8'))
      else fileByPath.set(entryPath, { path: entryPath, mode: mode & 0o755, bytes: fileContent })
      continue
    }
    if (type !== 'directory' && isListed(entryPath)) skippedPaths.push(entryPath)
    if (type === 'directory' && isListed(`${entryPath}/`) && (mode & 0o001) === 0) privateFolders.push(`${entryPath}/`)
    for await (const _ of tarEntry);
  }
  // New folders are open to everybody, so a file that only its folder protected must protect itself.
  const restrictMode = (file: MasterFile): MasterFile =>
    privateFolders.some(privateDir => file.path.startsWith(privateDir)) ? { ...file, mode: file.mode & 0o750 } : file
  return { files: [...fileByPath.values()].map(restrictMode), facts: installFileTextByPath, skipped: skippedPaths }
}

const writeFileScript = readScript(import.meta, 'scripts/write-file.sh')

/** Returns a script for root that writes these bytes from its stdin, as the user who can write to the file's folder. */
export const buildRestoreFileScript = (file: string, mode: number, fileBytes: Buffer, onlyIfMissing = false): string =>
  wrapScriptAsWriter(
    dirname(file),
    withVariables(writeFileScript, {
      file,
      mode: mode.toString(8),
      sha256: sha256Hex(fileBytes),
      onlyMissing: onlyIfMissing ? 'yes' : '',
    }),
  )

export const restoreMasterFilesHandler: ActionHandler<'restore-master-files'> = {
  // Repeating the step is safe, since it leaves equal files alone.
  probe: async () => 'absent',

  async perform({ node, source, onlyMissing }, ctx) {
    const { files } = await readMasterArchive((await openBackupObjectPinnedByDigest(ctx, source)).plain())
    for (const { path, mode, bytes } of files)
      await runAsRootOnNode(ctx, node, buildRestoreFileScript(`/${path}`, mode, bytes, onlyMissing), {
        purpose: 'putting a file back',
        stdin: bytes,
        timeoutMs: 120_000,
      })
    return `it has the ${formatCount(files.length, 'file')} that backup ${source.backup} names`
  },
}
