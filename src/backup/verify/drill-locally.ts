// Starts the scratch ZooKeeper of a trial restore on this machine.
import { errorMessage, refusedError } from '../../base/errors.ts'
import { formatBytes } from '../../base/text/bytes.ts'
import type { UnpackedFiles } from '../../formats/zookeeper/unpack-files.ts'
import type { TrialRestoreHost } from './drill.ts'
import { findLocalZookeeperInstall, startLocalScratchServer } from './trial-restore/local-server.ts'
import { estimateScratchHeapMb } from './trial-restore/scratch-server.ts'

const mebibyte = 1024 * 1024

/**
 * Checks that this machine can run the scratch ZooKeeper of a trial restore, and returns a way to start it.
 * @throws DcosctlError REFUSED if java, ZooKeeper or memory is missing
 */
export async function prepareLocalTrialRestore(
  files: UnpackedFiles,
  home: string | undefined,
): Promise<TrialRestoreHost> {
  const refuse = (what: string) =>
    refusedError(
      `No scratch ZooKeeper can be started on this host: ${what}.`,
      'say where it is:  --zookeeper-home DIR',
      "use a master's own:  dcosctl backup verify --drill-on MASTER",
    )
  const found = await findLocalZookeeperInstall(home).catch(error => {
    throw refuse(errorMessage(error))
  })
  const wanted = estimateScratchHeapMb(files.snapshotBytes) * mebibyte
  if (process.availableMemory() < wanted)
    throw refuse(`${formatBytes(process.availableMemory())} of memory available, wanted ${formatBytes(wanted)}`)
  return { says: 'on this host', start: order => startLocalScratchServer(found, { ...order, folder: files.folder }) }
}
