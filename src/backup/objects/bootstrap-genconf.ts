// Backs up the bootstrap host's genconf folder, which an installer needs to rebuild the cluster.

import { OperationError } from '../../base/errors.ts'
import { readScript, withVariables } from '../../base/shell/script.ts'
import { wrapScriptAsWriter } from '../../clients/ssh/other-user.ts'
import { readTarEntries } from '../../formats/tar.ts'
import { decodeWhileCopying } from './decode-while-copying.ts'
import { type ObjectSourceOpener, streamIdleTimeoutMs } from './object-source.ts'

const packScript = readScript(import.meta, 'scripts/pack-genconf.sh')

export const openGenconfSource: ObjectSourceOpener = async (ctx, { from }, signal) => {
  const { bootstrap } = ctx.file
  if (!bootstrap) throw new OperationError('the cluster file names no bootstrap host any more')
  const { genconf, serve } = bootstrap
  const host = await ctx.hosts.host(from)
  const script = wrapScriptAsWriter(
    genconf,
    withVariables(packScript, { folder: genconf, withServe: serve ? 'yes' : '' }),
  )
  const stdout = await host.stream(script, {
    purpose: 'copying genconf',
    as: 'root',
    idleTimeoutMs: streamIdleTimeoutMs,
    signal,
  })
  const { plain, result } = decodeWhileCopying(stdout, validateGenconfArchive)
  return { plain, content: () => ({ kind: 'bootstrap-genconf', from, path: genconf, serve, files: result() }) }
}

/**
 * Validates a tar archive of genconf, and returns its number of files.
 * @throws Error if it is damaged, cut off, or has no config.yaml
 */
export async function validateGenconfArchive(tar: AsyncIterable<unknown>): Promise<number> {
  let files = 0
  let config = false
  for await (const entry of readTarEntries(tar)) {
    if (entry.header.type === 'file') files++
    if (entry.header.name === './config.yaml') config = true
    entry.resume()
  }
  if (!config) throw new OperationError('there is no config.yaml in it')
  return files
}
