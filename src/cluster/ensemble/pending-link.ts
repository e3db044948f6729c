// Finds the link that a switch of versions had not yet put in place when it was cut off.

import { readScript } from '../../base/shell/script.ts'
import { type ShellCommand, shell } from '../../base/text/suggestion.ts'
import type { Host, RunScriptOptions } from '../../clients/ssh/host.ts'

/** While settings or data move between two versioned folders, this link in the one leads to them in the other. */
export const pendingLinkName = '.dcosctl-link'

const findGapScript = readScript(import.meta, 'scripts/find-gap.sh')

/** Returns the command that brings a missing file back, if a switch has moved it and left no link. */
export async function findPendingLinkCommand(
  host: Host,
  path: string,
  options: RunScriptOptions,
): Promise<ShellCommand | undefined> {
  const { stdout: gap } = await host.run(findGapScript, { ...options, variables: { path, pending: pendingLinkName } })
  if (!gap.startsWith('/')) return undefined
  const pendingLinkPath = `${gap.slice(0, gap.lastIndexOf('/'))}/${pendingLinkName}`
  // zkServer.sh may have made an empty dataDir in the gap since.
  return shell`mv -T --backup=numbered ${pendingLinkPath} ${gap}`
}
