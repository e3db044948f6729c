// Checks that every master serves, with one ZooKeeper leader and no configuration change under way.

import type { NodeName } from '../../plan/types.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../context/cluster-context.ts'
import {
  type ExhibitorServerStatus,
  exhibitorEndpoint,
  exhibitorServingCode,
  fetchExhibitorStatus,
  isExhibitorRollInProgress,
} from '../dcos/exhibitor.ts'
import { queryNodesUntilOneAnswers } from '../discovery/first-that-answers.ts'
import { suggestZookeeperFix } from '../discovery/why-down.ts'
import { fetchZookeeperState } from '../discovery/zookeeper-server.ts'
import type { GateCheck } from './checker.ts'

export const exhibitorAllServingCheck: GateCheck<'all-serving'> = async ({ masters }, ctx) => {
  const wanted = `${masters.length} of ${masters.length} serving, one leader`
  const [rows, rolling] = await queryNodesUntilOneAnswers(masters, async node => {
    const service = createNodeServiceHttpClient(ctx, node, 'exhibitor')
    // Ask in sequence, so that the same failure gives the same message each time.
    const status = await fetchExhibitorStatus(service)
    return [status, await isExhibitorRollInProgress(service)] as const
  })
  const well = rows.filter(({ code }) => code === exhibitorServingCode)
  const leaders = rows.filter(({ isLeader }) => isLeader).length
  if (rolling) {
    return {
      well: false,
      saw: `${exhibitorEndpoint.says} is rolling out a configuration change`,
      wanted: 'no configuration change',
      remedy: `wait until ${exhibitorEndpoint.says} is done`,
    }
  }
  if (well.length === masters.length && rows.length === masters.length && leaders === 1) {
    const unseen = rolling === undefined ? ' (password set: status only)' : ''
    return { well: true, saw: `${well.length} of ${masters.length} serving${unseen}`, wanted }
  }
  const others = await Promise.all(
    rows
      .filter(({ code }) => code !== exhibitorServingCode)
      .map(async row => queryServerDirectly(ctx, findNodeName(ctx, row.hostname), row)),
  )
  const details = [...others.map(({ says }) => says), ...(leaders === 1 ? [] : [`${leaders} leaders`])]
  if (rows.length !== masters.length) details.push(`${exhibitorEndpoint.says} knows ${rows.length} servers`)
  // Suggest a restart only for servers that are really down: it would start Exhibitor's one-minute delay over.
  const down = others.filter(({ serves }) => !serves).map(({ node }) => node)
  const remedy =
    down.length > 0
      ? await suggestZookeeperFix(ctx, down)
      : others[0] && `wait a minute: ${exhibitorEndpoint.says} looks again`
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
async function queryServerDirectly(ctx: ClusterContext, node: NodeName, { description }: ExhibitorServerStatus) {
  const serves = await fetchZookeeperState(ctx, node).then(
    () => true,
    () => false,
  )
  const says = `${node} is ${serves ? `in the quorum, but ${exhibitorEndpoint.says} still calls it ` : ''}${description}`
  return { node, serves, says }
}

/** Finds the name of a server, which is listed by its address. */
const findNodeName = ({ nodes }: Pick<ClusterContext, 'nodes'>, address: string): string =>
  [...nodes.values()].find(node => node.address === address)?.name ?? address
