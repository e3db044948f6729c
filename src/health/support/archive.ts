// Lists the support files and packs them into an archive, encrypted if there are recipients.
import { pack } from 'tar-stream'
import { sayBytes } from '../../base/text/bytes.ts'
import { table } from '../../cli/table.ts'
import { ageFor } from '../../store/age.ts'
import { collected, once } from '../../store/bytes.ts'
import { compressed } from '../../store/compress.ts'
import type { SupportFile } from './collect.ts'

export function contentsText(files: readonly SupportFile[]): string {
  const rows = files.map(({ name, text, trouble, removed }) => [
    name,
    sayBytes(Buffer.byteLength(text)),
    trouble ??
      [...removed].map(([what, count]) => `removed: ${what}${count === 1 ? '' : ` (${count} times)`}`).join(', '),
  ])
  return table(['file', 'size', ''], rows, [32, 9], false)
}

/** A safety limit; the collected files are far smaller. */
const largest = 1024 * 1024 * 1024

export async function packed(
  files: readonly SupportFile[],
  folder: string,
  recipients: readonly string[],
  now: Date,
): Promise<{ readonly ending: string; readonly bytes: Uint8Array }> {
  const tar = pack()
  for (const { name, text } of files) tar.entry({ name: `${folder}/${name}`, mode: 0o600, mtime: now }, text)
  tar.finalize()
  const small = compressed(once(await collected(tar, largest)))
  if (recipients.length === 0) return { ending: '.tar.zst', bytes: await collected(small, largest) }
  return { ending: '.tar.zst.age', bytes: await collected(ageFor(recipients)(small), largest) }
}
