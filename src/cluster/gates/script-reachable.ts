// Checks that every node can fetch the upgrade script, and gets the expected version.
import { withoutCredentials } from '../../base/without-credentials.ts'
import { fetchScriptDigest } from '../dcos/upgrade-script.ts'
import type { Ask } from './checker.ts'
import { count, everyNode } from './every-node.ts'

export const scriptReachable: Ask<'script-reachable'> = (
  { nodes: planned, script },
  world,
  _signal,
  _again,
  excused,
) => {
  const nodes = planned.filter(node => !excused?.dropped.has(node) && !excused?.held.has(node))
  return everyNode(
    nodes,
    {
      well: `on ${count(nodes, 'node')}`,
      wanted: `the script with sha256 ${script.sha256.slice(0, 12)}…`,
      remedy: () => `check the bootstrap server:  curl -fsI ${withoutCredentials(script.url)}`,
    },
    async node => {
      const digest = await fetchScriptDigest(await world.hosts.host(node), script.url)
      return digest === script.sha256 ? undefined : `gets a different script (sha256 ${digest.slice(0, 12)}…)`
    },
  )
}
