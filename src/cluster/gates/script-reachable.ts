// Checks that every node can fetch the upgrade script, and gets the expected version.

import { redactUrl } from '../../base/redact-url.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchScriptDigest } from '../dcos/upgrade-script.ts'
import type { GateCheck } from './checker.ts'
import { checkEveryNode, formatNOfNNodes } from './every-node.ts'

export const upgradeScriptReachableCheck: GateCheck<'script-reachable'> = (
  { nodes: planned, script },
  ctx,
  _signal,
  _again,
  excused,
) => {
  const nodes = planned.filter(node => !excused?.dropped.has(node) && !excused?.held.has(node))
  return checkEveryNode(
    nodes,
    {
      well: `on ${formatNOfNNodes(nodes, 'node')}`,
      wanted: `the script with sha256 ${script.sha256.slice(0, 12)}…`,
      remedy: () => suggest`check the bootstrap server:  curl -fsI ${redactUrl(script.url)}`,
    },
    async node => {
      const digest = await fetchScriptDigest(await ctx.hosts.host(node), script.url)
      return digest === script.sha256 ? undefined : `gets a different script (sha256 ${digest.slice(0, 12)}…)`
    },
  )
}
