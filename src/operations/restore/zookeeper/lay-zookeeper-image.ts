// Builds ZooKeeper's data files from a backup, and stages them next to the data of every master.

import { openSource } from '../../../backup/read/open-source.ts'
import { Failed } from '../../../base/errors.ts'
import { sayBytes } from '../../../base/text/bytes.ts'
import { ScriptFailed } from '../../../clients/ssh/errors.ts'
import type { Does } from '../../../cluster/context/does.ts'
import { zookeeperOn } from '../../../cluster/context/kind.ts'
import type { World } from '../../../cluster/context/world.ts'
import { higherZxid } from '../../../formats/zookeeper/choose-files.ts'
import { hex } from '../../../formats/zookeeper/damage.ts'
import { encodeImage, imageName, type OwnZnode } from '../../../formats/zookeeper/image.ts'
import { inspect } from '../../../formats/zookeeper/inspect.ts'
import { openArchive } from '../../../formats/zookeeper/open-archive.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import type { NodeName } from '../../../plan/types.ts'
import { once } from '../../../store/bytes.ts'
import { type ImageFile, layImage, lookAtImage } from '../swap/lay-image.ts'
import { epochScript } from '../swap/moves.ts'
import { ownZnodes } from './own-znodes.ts'

/** A margin for leader elections that may still happen before the new data is in place. */
const spareEpochs = 256n
/** A zxid is a signed 64-bit number; its upper half is the epoch. */
const highestEpoch = 2n ** 31n - spareEpochs

export const layZookeeperImage: Does<'lay-zookeeper-image'> = {
  look: (action, world, context) => lookAtImage(world, named(action), context),

  async perform(action, world, context) {
    const { masters, at } = action
    const known = await Promise.all(masters.map(node => epochOn(world, node)))
    const epoch = [BigInt(at) >> 32n, ...known].reduce(higherZxid) + spareEpochs
    const files = imageFiles(action, world, epoch, await ownZnodes(world, context))
    const bytes = await layImage(world, { ...named(action), room: action.room, epoch }, files, context)
    return `${sayBytes(bytes)} on ${masters.join(', ')}: the state at ${at}, as epoch ${epoch}`
  },
}

const named = ({ masters, source, at }: ActionOf<'lay-zookeeper-image'>) =>
  ({ what: 'zookeeper', masters, image: `${source.sha256}@${at}` }) as const

/** Returns the highest epoch in a master's files. Clients refuse a server with a lower one. */
async function epochOn(world: World, node: NodeName): Promise<bigint> {
  const host = await world.hosts.host(node)
  const server = zookeeperOn(world, node)
  const args = [`${server.dataDir}/version-2`, `${server.dataLogDir}/version-2`]
  const { exit, stdout, stderr, failedProgram } = await host.run(epochScript, {
    purpose: 'reading its epochs',
    as: server,
    args,
    timeoutMs: 30_000,
  })
  if (exit !== 0 || !/^\d+\n$/.test(stdout))
    throw new ScriptFailed(node, exit, stderr || stdout, 'reading its epochs', failedProgram)
  const epoch = BigInt(stdout.trim())
  if (epoch < highestEpoch) return epoch
  throw new Failed(`ZooKeeper's files of ${node} are named after epoch ${epoch}, which no ensemble reaches`)
}

async function* imageFiles(
  { source, at, fuzzEnd, marks, config }: ActionOf<'lay-zookeeper-image'>,
  world: World,
  epoch: bigint,
  own: readonly OwnZnode[],
): AsyncGenerator<ImageFile> {
  const { plain } = await openSource(world, source)
  const inspected = await inspect(await openArchive(plain), {
    upTo: BigInt(at),
    fuzzEnd: fuzzEnd === null ? undefined : BigInt(fuzzEnd),
  })
  if (inspected.claim !== 'exact') {
    const why = inspected.claim === 'none' ? inspected.reason : `only the state at ${hex(inspected.zxid)} is`
    throw new Failed(`the state at ${at} can't be proven from ${source.backup}: ${why}`)
  }
  const options = { epoch, own, now: Date.now(), marks, ...(config && { config: Buffer.from(config.join('\n')) }) }
  yield { path: `snapshot/${imageName(epoch)}`, bytes: encodeImage(inspected.state, options) }
  // Write the epoch files too: a server whose newest zxid has a later epoch doesn't start (apache/zookeeper
  // QuorumPeer).
  for (const name of ['acceptedEpoch', 'currentEpoch'])
    yield { path: `snapshot/${name}`, bytes: once(Buffer.from(String(epoch))) }
}
