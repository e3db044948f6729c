// Checks that every master is ready for a swap: DC/OS version and free space.

import { because } from '../../../base/errors.ts'
import { failureOf } from '../../../clients/ssh/errors.ts'
import { masterNames, type World } from '../../../cluster/context/world.ts'
import { askNode } from '../../../cluster/discovery/node.ts'
import { objectToRunningSteps } from '../../../cluster/discovery/running-steps.ts'
import type { Ask } from '../../../cluster/gates/checker.ts'
import { swapTargetOn } from './places.ts'

/** Prints the free KiB in the data root `$1`, after checking that it and the unit `$2` exist. */
const script = `
set -eu
[ -d "$1" ] || { echo "it has no $1" >&2; exit 4; }
systemctl cat "$2" >/dev/null 2>&1 || { echo "it has no $2" >&2; exit 4; }
df -Pk "$1" | awk 'NR == 2 { print $4 }'`

export const readyForSwap: Ask<'ready-for-swap'> = async ({ what, masters, version, room }, world) => {
  const [steps, ...found] = await Promise.all([
    objectToRunningSteps(world, masterNames(world), 'pass'),
    ...masters.map(node => troubleOn(world, node, what, version, room)),
  ])
  if (steps) return steps
  const trouble = found.flatMap((one, at) => (one === undefined ? [] : [`${masters[at]}: ${one}`]))
  const wanted = `DC/OS ${version} and ${room} KiB free on each`
  if (trouble.length === 0) return { well: true, saw: `${masters.length} of ${masters.length} masters`, wanted }
  return { well: false, saw: trouble.join('; '), wanted }
}

async function troubleOn(
  world: World,
  node: string,
  what: 'zookeeper' | 'replicated-log',
  version: string,
  room: number,
): Promise<string | undefined> {
  try {
    const { root, unit } = await swapTargetOn(world, node, what)
    const runs = (await askNode(world, node)).version
    if (runs !== version) return `runs DC/OS ${runs ?? 'of an unknown version'}`
    const host = await world.hosts.host(node)
    const { stdout, ...ended } = await host.run(script, {
      purpose: 'checking it for a restore',
      as: 'root',
      args: [root, unit],
      timeoutMs: 15_000,
    })
    if (ended.exit !== 0) return failureOf(ended)
    return Number(stdout) >= room ? undefined : `only ${Number(stdout)} KiB free in ${root}`
  } catch (error) {
    return because(error)
  }
}
