// Asks a node how its services will start next. The gates before one step share the answer.
import type { NodeName } from '../../../plan/types.ts'
import type { NodeQueryContext } from '../../context/cluster-context.ts'
import { type NextStart, readNextStart } from '../../next-start/next-start.ts'
import { createNodeCache } from '../request-cache.ts'

const cacheFor = (isReinstall: boolean) =>
  createNodeCache(async ({ hosts }, node) => readNextStart(await hosts.host(node), isReinstall), 1000)

const afterRestart = cacheFor(false)
const afterReinstall = cacheFor(true)

export const fetchNextStart = (
  ctx: NodeQueryContext,
  node: NodeName,
  isReinstall: boolean,
): Promise<NextStart | undefined> => (isReinstall ? afterReinstall : afterRestart)(ctx, node)
