// Makes sure that every member of an ensemble can be stopped and started again.

import { because } from '../../../base/errors.ts'
import { PortClosed } from '../../../clients/ssh/errors.ts'
import type { Does } from '../../../cluster/context/does.ts'
import { memberNamed, zookeeperOn } from '../../../cluster/context/kind.ts'
import type { World } from '../../../cluster/context/world.ts'
import { memberHost } from '../../../cluster/discovery/ensemble.ts'
import { isConnectionFailure } from '../../../cluster/discovery/outage.ts'
import { serverState } from '../../../cluster/discovery/zookeeper-server.ts'
import { whyNotStoppable } from '../../../cluster/ensemble/server.ts'
import { installStandInUnit, startFileOf } from '../../../cluster/ensemble/stand-in-unit.ts'
import { upkeepOf } from '../../../cluster/ensemble/upkeep.ts'
import type { Ask } from '../../../cluster/gates/checker.ts'
import type { NodeName } from '../../../plan/types.ts'

export const membersReady: Ask<'members-ready'> = async ({ members, room }, world) => {
  const found = await Promise.all(members.map(node => obstacleOn(world, node, room).catch(because)))
  const obstacles = found.flatMap((one, at) => (one === undefined ? [] : [`${members[at]}: ${one}`]))
  const wanted = `a way to stop and start ZooKeeper, and ${room} KiB free on each`
  return {
    well: obstacles.length === 0,
    saw: obstacles.join('; ') || `${members.length} of ${members.length} members`,
    wanted,
  }
}

async function obstacleOn(world: World, node: NodeName, room: number): Promise<string | undefined> {
  const member = memberNamed(world, node)
  const { unit, start, dataDir, runAs, clientPort } = member
  // If the start script daemonizes, the unit ends with it and kills the server.
  if (unit === undefined && /zkServer\.sh\b.* (re)?start( |$)| -daemon\b/.test(start ?? ''))
    return 'its `start` in the cluster file must stay in the foreground: use start-foreground, and no -daemon'
  const host = await world.hosts.host(node)
  const passes = async (script: string, argument = '') =>
    (await host.run(script, { purpose: 'checking it for a restore', as: 'root', args: [argument], timeoutMs: 15_000 }))
      .exit === 0
  const [{ process }, { disks, badFolder }] = await Promise.all([memberHost(world, node), upkeepOf(host, member)])
  if (badFolder !== undefined) return badFolder
  const free = disks[0]?.freeKib ?? 0
  if (free < room) return `only ${free} KiB free in ${dataDir}`
  if (!(await passes('command -v systemd-run'))) return 'it has no systemd'
  if (process) return whyNotStoppable(member, process)
  const isClosed = await serverState(world, node).then(
    () => false,
    (error: unknown) => {
      if (isConnectionFailure(error)) throw error
      return error instanceof PortClosed
    },
  )
  if (!isClosed) return `port ${clientPort} is in use, but not by a ZooKeeper of the user ${runAs}`
  if (unit !== undefined) return (await passes('systemctl cat "$1"', unit)) ? undefined : `it has no ${unit}`
  if (start !== undefined || (await passes('test -s "$1"', startFileOf(member)))) return undefined
  return 'ZooKeeper is stopped and has no unit; add to this member in the cluster file:  start: /PATH/zkServer.sh start-foreground'
}

export const sayStandInUnit = (members: readonly NodeName[]): string =>
  `ZooKeeper on ${members.join(', ')} has no systemd unit. It runs in one of dcosctl afterwards, which does not start at boot. Don't start it by hand during the restore.`

export const giveZookeeperUnit: Does<'give-zookeeper-unit'> = {
  // Always reinstall the unit: one from an earlier restore may start an older version.
  look: async () => 'absent',

  async perform({ node }, world) {
    const { config, process } = await memberHost(world, node)
    await installStandInUnit(await world.hosts.host(node), memberNamed(world, node), config, process?.pid)
    return `${zookeeperOn(world, node).unit} stops and starts it`
  },
}
