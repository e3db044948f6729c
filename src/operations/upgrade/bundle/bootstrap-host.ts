// Runs scripts on the bootstrap host, and lists the bundles that were prepared there.
import { posix } from 'node:path'
import { wrongUsage } from '../../../base/errors.ts'
import { bootstrapName, type World } from '../../../cluster/context/world.ts'
import { readSaid } from '../../../cluster/dcos/said.ts'
import { askAsRoot } from '../../../cluster/discovery/node.ts'
import { hostPath, runName, webUrl } from '../../../plan/values.ts'
import { listScript } from './scripts.ts'

export interface Bundle {
  readonly genconf: string
  /** The name of the run that prepared the bundle. */
  readonly name: string
  /** The URL of the bundle's node upgrade script. */
  readonly url: string
}

/**
 * Runs a script as root. The timeout allows for reading an installer of more than a gigabyte.
 * @throws the same errors as `askAsRoot`
 */
export const askBootstrap = (world: World, script: string, ...args: readonly string[]): Promise<string> =>
  askAsRoot(world, bootstrapName, script, { purpose: 'working on the install bundle', args, timeoutMs: 180_000 })

/**
 * Returns the genconf folder on the bootstrap host.
 * @throws DcosctlError USAGE if the cluster file has no valid one
 */
export function genconfOf({ file }: World): string {
  if (file.bootstrap) return checkedPath(file.bootstrap.genconf)
  throw wrongUsage(
    'The cluster file names no bootstrap host.',
    'add it:  bootstrap: { host: HOST, genconf: /PATH/TO/genconf }',
  )
}

/**
 * Rejects paths with special characters, because the installer doesn't quote its paths.
 * @throws DcosctlError USAGE
 */
export function checkedPath(path: string): string {
  if (hostPath.safeParse(path).success) return posix.resolve(path)
  throw wrongUsage(`${path} must be an absolute path on the bootstrap host, without spaces or special characters.`)
}

/**
 * Returns the prepared bundles, newest first.
 * @throws the same errors as `askAsRoot`
 */
export async function preparedBundles(world: World): Promise<readonly Bundle[]> {
  if (!hostPath.safeParse(world.file.bootstrap?.genconf).success) return []
  const genconf = genconfOf(world)
  return readSaid(await askBootstrap(world, listScript, genconf))
    .said.filter(([name, url]) => runName.safeParse(name).success && webUrl.safeParse(url).success)
    .map(([name, url]) => ({ genconf, name, url }))
    .toReversed()
}
