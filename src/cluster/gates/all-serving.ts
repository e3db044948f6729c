// Checks that every master serves, with one ZooKeeper leader and no configuration change under way.

import type { NodeName } from '../../plan/types.ts'
import { serviceOn, type World } from '../context/world.ts'
import { clusterStatus, type ExhibitorRow, exhibitor, rollInProgress, serving } from '../dcos/exhibitor.ts'
import { firstThatAnswers } from '../discovery/first-that-answers.ts'
import { adviseOnZookeeper } from '../discovery/why-down.ts'
import { serverState } from '../discovery/zookeeper-server.ts'
import type { Ask } from './checker.ts'

export const allServing: Ask<'all-serving'> = async ({ masters }, world) => {
  const wanted = `${masters.length} of ${masters.length} serving, one leader`
  const [rows, rolling] = await firstThatAnswers(masters, async node => {
    const service = serviceOn(world, node, 'exhibitor')
    // Ask in sequence, so that the same failure gives the same message each time.
    const status = await clusterStatus(service)
    return [status, await rollInProgress(service)] as const
  })
  const well = rows.filter(({ code }) => code === serving)
  const leaders = rows.filter(({ isLeader }) => isLeader).length
  if (rolling) {
    return {
      well: false,
      saw: `${exhibitor.says} is rolling out a configuration change`,
      wanted: 'no configuration change',
      remedy: `wait until ${exhibitor.says} is done`,
    }
  }
  if (well.length === masters.length && rows.length === masters.length && leaders === 1) {
    const unseen = rolling === undefined ? ' (password set: status only)' : ''
    return { well: true, saw: `${well.length} of ${masters.length} serving${unseen}`, wanted }
  }
  const others = await Promise.all(
    rows.filter(({ code }) => code !== serving).map(async row => askItself(world, nameOf(world, row.hostname), row)),
  )
  const details = [...others.map(({ says }) => says), ...(leaders === 1 ? [] : [`${leaders} leaders`])]
  if (rows.length !== masters.length) details.push(`${exhibitor.says} knows ${rows.length} servers`)
  // Suggest a restart only for servers that are really down: it would start Exhibitor's one-minute delay over.
  const down = others.filter(({ serves }) => !serves).map(({ node }) => node)
  const remedy =
    down.length > 0 ? await adviseOnZookeeper(world, down) : others[0] && `wait a minute: ${exhibitor.says} looks again`
  return {
    well: false,
    saw: `${well.length} of ${masters.length} serving: ${details.join(', ')}`,
    wanted,
    ...(remedy && { remedy }),
  }
}

/**
 * Asks ZooKeeper itself, because Exhibitor polls it only every 30 s (dcos/dcos start_exhibitor.py, check-ms) and so
 * lags after a start.
 */
async function askItself(world: World, node: NodeName, { description }: ExhibitorRow) {
  const serves = await serverState(world, node).then(
    ({ mode }) => mode !== 'read-only',
    () => false,
  )
  const says = `${node} is ${serves ? `in the quorum, but ${exhibitor.says} still calls it ` : ''}${description}`
  return { node, serves, says }
}

/** Finds the name of a server, which is listed by its address. */
const nameOf = ({ nodes }: Pick<World, 'nodes'>, address: string): string =>
  [...nodes.values()].find(node => node.address === address)?.name ?? address
