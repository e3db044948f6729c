// Runs scripts on the bootstrap host, and lists the bundles that were prepared there.

import { posix } from 'node:path'
import { usageError } from '../../../base/errors.ts'
import { readScript, type ScriptVariables } from '../../../base/shell/script.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { bootstrapHostName, type ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { parseKeyValues } from '../../../cluster/dcos/key-values.ts'
import { runAsRootOnNode } from '../../../cluster/discovery/nodes/node.ts'
import { bootstrapHostPathSchema, runNameSchema, webUrlSchema } from '../../../plan/values.ts'

const listBundlesScript = readScript(import.meta, 'scripts/list-bundles.sh')

export interface PreparedBundle {
  readonly genconf: string
  /** The name of the run that prepared the bundle. */
  readonly name: string
  /** The URL of the bundle's node upgrade script. */
  readonly url: string
}

/**
 * Runs a script as root. The timeout allows for reading an installer of more than a gigabyte.
 * @throws the same errors as `runAsRootOnNode`
 */
export const runOnBootstrapHost = (ctx: ClusterContext, script: string, scriptVars: ScriptVariables): Promise<string> =>
  runAsRootOnNode(ctx, bootstrapHostName, script, {
    purpose: 'working on the install bundle',
    variables: scriptVars,
    timeoutMs: 180_000,
  })

/**
 * Returns the genconf folder on the bootstrap host.
 * @throws DcosctlError USAGE if the cluster file has no valid one
 */
export function getGenconfPath({ file: clusterFile }: ClusterContext): string {
  if (clusterFile.bootstrap) return validateBootstrapPath(clusterFile.bootstrap.genconf)
  throw usageError(
    'The cluster file names no bootstrap host.',
    suggest`add it:  bootstrap: { host: HOST, genconf: /PATH/TO/genconf }`,
  )
}

/**
 * Rejects paths with special characters, because the installer doesn't quote its paths.
 * @throws DcosctlError USAGE
 */
export function validateBootstrapPath(path: string): string {
  if (bootstrapHostPathSchema.safeParse(path).success) return posix.resolve(path)
  throw usageError(`${path} must be an absolute path on the bootstrap host, without spaces or special characters.`)
}

/**
 * Returns the prepared bundles, newest first.
 * @throws the same errors as `runAsRootOnNode`
 */
export async function listPreparedBundles(ctx: ClusterContext): Promise<readonly PreparedBundle[]> {
  if (!bootstrapHostPathSchema.safeParse(ctx.file.bootstrap?.genconf).success) return []
  const genconfPath = getGenconfPath(ctx)
  return parseKeyValues(await runOnBootstrapHost(ctx, listBundlesScript, { genconf: genconfPath }))
    .said.filter(([runName, url]) => runNameSchema.safeParse(runName).success && webUrlSchema.safeParse(url).success)
    .map(([runName, upgradeScriptUrl]) => ({ genconf: genconfPath, name: runName, url: upgradeScriptUrl }))
    .toReversed()
}
