// Puts a master's own files back: certificates, secrets, and settings that no installer provides.
import { dirname } from 'node:path/posix'
import { openBackupObjectPinnedByDigest } from '../../backup/read/open-pinned-object.ts'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { formatCount } from '../../base/text/format-list.ts'
import { wrapScriptAsWriter } from '../../clients/ssh/other-user.ts'
import type { ActionHandler } from '../../cluster/context/action-handler.ts'
import { runAsRootOnNode } from '../../cluster/discovery/node.ts'
import { sha256Hex } from '../../store/bytes.ts'
import { readMasterArchive } from './master-archive.ts'

const writeFileScript = readScript(import.meta, 'scripts/write-file.sh')

/** Returns a script for root that writes these bytes from its stdin, as the user who can write to the file's folder. */
export const buildRestoreFileScript = (file: string, mode: number, bytes: Buffer, onlyMissing = false): string =>
  wrapScriptAsWriter(
    dirname(file),
    withVariables(writeFileScript, {
      file,
      mode: mode.toString(8),
      sha256: sha256Hex(bytes),
      onlyMissing: onlyMissing ? 'yes' : '',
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
