// Scripts that copy a running ZooKeeper's files on its node (POSIX sh, tools of EL7).
import { readScript, withVariables } from '../../base/shell/script.ts'
import { buildEmptySnapshot } from './write-snapshot.ts'

export const listEpochsAndDataFilesScript = readScript(import.meta, 'scripts/list-files.sh')

export const printLogWithoutPaddingScript = readScript(import.meta, 'scripts/print-log.sh')

export const zookeeperCopyScript = withVariables(readScript(import.meta, 'scripts/hot-copy.sh'), {
  emptySnapshot: buildEmptySnapshot().toString('base64'),
})

export const streamSavedZookeeperCopyScript = readScript(import.meta, 'scripts/print-kept-copy.sh')
export const listObsoleteFilesScript = readScript(import.meta, 'scripts/old-files.sh')
