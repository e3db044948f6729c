// Starts the scratch ZooKeeper of a trial restore on this machine.
import { because, refused } from '../../base/errors.ts'
import { sayBytes } from '../../base/text/bytes.ts'
import type { UnpackedFiles } from '../../formats/zookeeper/unpack-files.ts'
import type { DrillPlace } from './drill.ts'
import { findServerHere, startHere } from './trial-restore/local-server.ts'
import { heapFor } from './trial-restore/scratch-server.ts'

const mebibyte = 1024 * 1024

/** @throws DcosctlError REFUSED if java, ZooKeeper or memory is missing */
export async function drillHere(files: UnpackedFiles, home: string | undefined): Promise<DrillPlace> {
  const refuse = (what: string) =>
    refused(
      `No scratch ZooKeeper can be started on this host: ${what}.`,
      'say where it is:  --zookeeper-home DIR',
      "use a master's own:  dcosctl backup verify --drill-on MASTER",
    )
  const found = await findServerHere(home).catch(error => {
    throw refuse(because(error))
  })
  const wanted = heapFor(files.snapshotBytes) * mebibyte
  if (process.availableMemory() < wanted)
    throw refuse(`${sayBytes(process.availableMemory())} of memory available, wanted ${sayBytes(wanted)}`)
  return { says: 'on this host', start: order => startHere(found, { ...order, folder: files.folder }) }
}
