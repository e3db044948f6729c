// Lists the support files and packs them into an archive, encrypted if there are recipients.
import { pack } from 'tar-stream'
import { formatBytes } from '../../base/text/bytes.ts'
import { formatTable } from '../../cli/table.ts'
import { createAgeEncrypter } from '../../store/age.ts'
import { bytesToStream, readStreamToBuffer } from '../../store/bytes.ts'
import { compressStream } from '../../store/compress.ts'
import type { SupportFile } from './collect.ts'

export function formatArchiveContents(files: readonly SupportFile[]): string {
  const rows = files.map(({ name, text, trouble, removed }) => [
    name,
    formatBytes(Buffer.byteLength(text)),
    trouble ??
      [...removed].map(([what, count]) => `removed: ${what}${count === 1 ? '' : ` (${count} times)`}`).join(', '),
  ])
  return formatTable(['file', 'size', ''], rows, [32, 9], false)
}

/** The size limit for a support archive in memory. It is only a safeguard: the collected files are far smaller. */
const maxArchiveBytes = 1024 * 1024 * 1024

export async function packSupportArchive(
  files: readonly SupportFile[],
  folder: string,
  recipients: readonly string[],
  now: Date,
): Promise<{ readonly ending: string; readonly bytes: Uint8Array }> {
  const tar = pack()
  for (const { name, text } of files) tar.entry({ name: `${folder}/${name}`, mode: 0o600, mtime: now }, text)
  tar.finalize()
  const small = compressStream(bytesToStream(await readStreamToBuffer(tar, maxArchiveBytes)))
  if (recipients.length === 0) return { ending: '.tar.zst', bytes: await readStreamToBuffer(small, maxArchiveBytes) }
  return {
    ending: '.tar.zst.age',
    bytes: await readStreamToBuffer(createAgeEncrypter(recipients)(small), maxArchiveBytes),
  }
}
