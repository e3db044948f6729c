// Asks the bootstrap host, and lists the bundles that were prepared there.
import { posix } from 'node:path'
import { wrongUsage } from '../../../base/errors.ts'
import { bootstrapName, type World } from '../../../cluster/context/world.ts'
import { readSaid } from '../../../cluster/dcos/said.ts'
import { askAsRoot } from '../../../cluster/discovery/node.ts'
import { hostPath, runName, webUrl } from '../../../plan/values.ts'
import { listScript } from './scripts.ts'

export interface Bundle {
  readonly genconf: string
  /** That of the run that prepared it. */
  readonly name: string
  /** Of its node upgrade script. */
  readonly url: string
}

/** The time is for reading an installer of more than a gigabyte. @throws as `askAsRoot` */
export const askBootstrap = (world: World, script: string, ...args: readonly string[]): Promise<string> =>
  askAsRoot(world, bootstrapName, script, { purpose: 'working on the install bundle', args, timeoutMs: 180_000 })

/** @throws DcosctlError USAGE */
export function genconfOf({ file }: World): string {
  if (file.bootstrap) return checkedPath(file.bootstrap.genconf)
  throw wrongUsage(
    'The cluster file names no bootstrap host.',
    'add it:  bootstrap: { host: HOST, genconf: /PATH/TO/genconf }',
  )
}

/** The installer does not quote its paths. @throws DcosctlError USAGE */
export function checkedPath(path: string): string {
  if (hostPath.safeParse(path).success) return posix.resolve(path)
  throw wrongUsage(`${path} must be an absolute path on the bootstrap host, without spaces or special characters.`)
}

/** The newest first. @throws as `askAsRoot` */
export async function preparedBundles(world: World): Promise<readonly Bundle[]> {
  if (!hostPath.safeParse(world.file.bootstrap?.genconf).success) return []
  const genconf = genconfOf(world)
  return readSaid(await askBootstrap(world, listScript, genconf))
    .said.filter(([name, url]) => runName.safeParse(name).success && webUrl.safeParse(url).success)
    .map(([name, url]) => ({ genconf, name, url }))
    .toReversed()
}
