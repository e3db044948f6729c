// Builds archives, also such as no tar would write, and lists what came of them.
import { lstatSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { type Header, pack } from 'tar-stream'

export type Entry = Partial<Header> & Pick<Header, 'name'> & { readonly text?: string | Buffer }

export function archiveOf(...entries: readonly Entry[]): Promise<Buffer> {
  const archive = pack()
  for (const { text = '', ...header } of entries) archive.entry(header, text)
  archive.finalize()
  return buffer(archive)
}

/** Returns `MODE PATH` of everything below a folder. */
export const listTree = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .toSorted()
    .map(path => `${(lstatSync(join(folder, path)).mode & 0o7777).toString(8)} ${path}`)
