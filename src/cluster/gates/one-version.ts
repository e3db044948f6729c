// Checks that all nodes run the same version of DC/OS.
import { listSome } from '../../base/text/list-some.ts'
import type { Check } from '../../plan/checks.ts'
import { compareNames } from '../../plan/facts/ranks.ts'
import { ranges } from '../../plan/ranges.ts'
import type { NodeName, Verdict } from '../../plan/types.ts'
import type { World } from '../context/world.ts'
import { finishAdvice } from '../dcos/interrupted-swap.ts'
import { versionFile } from '../dcos/master-files.ts'
import { askNode } from '../discovery/node.ts'
import type { Ask } from './checker.ts'
import { count, everyNode } from './every-node.ts'

export const oneVersion: Ask<'one-version'> = async (check, world, _signal, _again, excused) => {
  const nodes = check.nodes.filter(node => !excused?.dropped.has(node))
  return (await compareVersions({ ...check, nodes }, world)).verdict
}

/** Returns the verdict and the number of distinct `versions`, which is 0 if a node could not report its own. */
export async function compareVersions(
  { nodes, version }: Pick<Extract<Check, { ask: 'one-version' }>, 'nodes' | 'version'>,
  world: World,
): Promise<{ readonly verdict: Verdict; readonly versions: number }> {
  const found = new Map<string, NodeName[]>()
  let isTorn = false
  const verdict = await everyNode(nodes, { well: '', wanted: version ?? 'one version on all nodes' }, async node => {
    const said = await askNode(world, node)
    if (said.brokenSwap) {
      isTorn = true
      return `has an interrupted package installation (${said.brokenSwap})`
    }
    if (!said.version) return `has no readable /${versionFile}`
    const same = found.get(said.version)
    if (same) same.push(node)
    else found.set(said.version, [node])
    return undefined
  })
  if (!verdict.well)
    return {
      verdict: { remedy: isTorn ? finishAdvice : 'check that node before anything else', ...verdict },
      versions: 0,
    }
  const { wanted } = verdict
  const versions = [...found.keys()]
  if (versions.length === 1 && (version === undefined || versions[0] === version)) {
    const saw = version === undefined ? `${versions[0]} on ${count(nodes, 'node')}` : `on ${count(nodes, 'node')}`
    return { verdict: { well: true, saw, wanted }, versions: 1 }
  }
  const said = [...found].map(([what, where]) => `${what} on ${listSome(ranges(where.toSorted(compareNames)))}`)
  const remedy =
    version === undefined
      ? 'if no upgrade is running, finish the last one:  dcosctl upgrade'
      : 'see all masters:  dcosctl status'
  return { verdict: { well: false, saw: said.join('; '), wanted, remedy }, versions: versions.length }
}
