// Stages the new data next to the old data on each master.

import { sendPieces } from '../../../cluster/context/send-pieces.ts'
import type { World } from '../../../cluster/context/world.ts'
import type { Look, StepContext } from '../../../engine/ports.ts'
import type { ReplacedData } from '../../../plan/actions.ts'
import type { NodeName } from '../../../plan/types.ts'
import { onEachMaster, runOnMaster, statesOf } from './masters.ts'
import { swapFolderOf, swapTargetOn } from './places.ts'
import { laidScript, makeRoomScript } from './scripts.ts'

/** One file of the image to stage. `path` is relative to `new/`. */
export interface ImageFile {
  readonly path: string
  readonly bytes: AsyncIterable<Uint8Array>
}

export interface Laying {
  readonly what: ReplacedData
  readonly masters: readonly NodeName[]
  readonly room: number
  /** Identifies the source of the image. It must be a single word. */
  readonly image: string
  readonly epoch: bigint | undefined
}

/** Returns `in-place` if every master has the same complete image. */
export async function lookAtImage(
  world: World,
  { what, masters, image }: Pick<Laying, 'what' | 'masters' | 'image'>,
  { run }: Pick<StepContext, 'run'>,
): Promise<Look> {
  const states = await statesOf(world, masters, what, run)
  const [first] = states
  return first?.laid.startsWith(`image=${image} `) && states.every(({ laid }) => laid === first.laid)
    ? 'in-place'
    : 'absent'
}

/** Copies the files to all masters and verifies them. Returns the number of bytes that each master received. */
export async function layImage(
  world: World,
  { what, masters, room, image, epoch }: Laying,
  files: AsyncIterable<ImageFile>,
  context: StepContext,
): Promise<number> {
  await onEachMaster(masters, node => runOnMaster(world, node, what, context, makeRoomScript, String(room)))
  const sums: string[] = []
  let bytes = 0
  const targets = await Promise.all(
    masters.map(async node => ({ host: () => world.hosts.host(node), as: await swapTargetOn(world, node, what) })),
  )
  for await (const file of files) {
    const to = targets.map(target => ({
      ...target,
      path: `${swapFolderOf(what, context.run, target.as)}/new/${file.path}`,
    }))
    const sent = await sendPieces(to, file.bytes, context.signal)
    sums.push(`${sent.sha256}  ${file.path}`)
    bytes += sent.bytes
  }
  const laid = `image=${image} epoch=${epoch ?? 'none'} bytes=${bytes}`
  await onEachMaster(masters, node => runOnMaster(world, node, what, context, laidScript, sums.join('\n'), laid))
  return bytes
}
