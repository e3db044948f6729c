// Stages the new data next to the old data on each master.

import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { uploadInChunks } from '../../../cluster/context/upload-chunks.ts'
import type { StepContext, StepProbeResult } from '../../../engine/ports.ts'
import type { RestoredDataKind } from '../../../plan/actions/restore.ts'
import type { NodeName } from '../../../plan/types.ts'
import { readSwapStates, runOnEachMaster, runSwapScript } from './masters.ts'
import { prepareStagingFolderScript, verifyStagedDataScript } from './scripts.ts'
import { getSwapDataFolder, resolveSwappedServiceAndFolders, type SwappedServiceAndFolders } from './swap-targets.ts'

/** One file of the new data to copy to the masters. `path` is relative to the staging folder `new/`. */
export interface FileToStage {
  readonly path: string
  readonly bytes: AsyncIterable<Uint8Array>
}

export interface DataStagingRequest {
  readonly what: RestoredDataKind
  readonly masters: readonly NodeName[]
  readonly room: number
  /** An id for the source of the staged data, such as a backup object's digest. It must be a single word. */
  readonly image: string
  readonly epoch: bigint | undefined
}

/** Returns `in-place` if every master already has the same complete staged data. */
export async function probeStagedDataOnMasters(
  ctx: ClusterContext,
  { what, masters, image }: Pick<DataStagingRequest, 'what' | 'masters' | 'image'>,
  { run: runName }: Pick<StepContext, 'run'>,
): Promise<StepProbeResult> {
  const swapStates = await readSwapStates(ctx, masters, what, runName)
  const [firstState] = swapStates
  return firstState?.laid.startsWith(`image=${image} `) && swapStates.every(({ laid }) => laid === firstState.laid)
    ? 'in-place'
    : 'absent'
}

/** Copies the files to all masters and verifies them. Returns the number of bytes that each master received. */
export async function stageDataOnMasters(
  ctx: ClusterContext,
  { what: dataKind, masters, room, image: imageId, epoch }: DataStagingRequest,
  filesToStage: AsyncIterable<FileToStage>,
  stepContext: StepContext,
): Promise<number> {
  await runOnEachMaster(masters, node =>
    runSwapScript(ctx, node, dataKind, stepContext, prepareStagingFolderScript, { requiredKib: room }),
  )
  const stagedFiles: { readonly path: string; readonly sha256: string }[] = []
  let stagedByteCount = 0
  const uploadTargets = await Promise.all(
    masters.map(async node => ({
      host: () => ctx.hosts.host(node),
      runAs: await resolveSwappedServiceAndFolders(ctx, node, dataKind),
    })),
  )
  /** A folder with a root of its own is staged there, since a swap only renames. */
  const getStagedPath = (target: SwappedServiceAndFolders, path: string): string => {
    const root = target.folders.find(({ name }) => path.startsWith(`${name}/`))?.root ?? target.root
    return `${getSwapDataFolder(dataKind, stepContext.run, { ...target, root })}/new/${path}`
  }
  for await (const { path, bytes } of filesToStage) {
    const destinations = uploadTargets.map(target => ({ ...target, path: getStagedPath(target.runAs, path) }))
    const uploadResult = await uploadInChunks(destinations, bytes, stepContext.signal)
    stagedFiles.push({ path, sha256: uploadResult.sha256 })
    stagedByteCount += uploadResult.bytes
  }
  const stagedDataMarker = `image=${imageId} epoch=${epoch ?? 'none'} bytes=${stagedByteCount}`
  await runOnEachMaster(masters, async node => {
    const target = await resolveSwappedServiceAndFolders(ctx, node, dataKind)
    await runSwapScript(ctx, node, dataKind, stepContext, verifyStagedDataScript, {
      checksums: stagedFiles.map(({ path, sha256 }) => `${sha256}  ${getStagedPath(target, path)}`).join('\n'),
      description: stagedDataMarker,
    })
  })
  return stagedByteCount
}
