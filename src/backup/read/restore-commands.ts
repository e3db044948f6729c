// Names the command that gets each object of a backup back.
import { addOperatorFlags, splitCommand } from '../../base/text/suggestion.ts'
import { defaultWrapColumns, wrapText } from '../../base/text/wrap.ts'
import { type ClusterFeature, keepItemsSupportedByCluster } from '../../plan/facts/cluster-kind.ts'
import { type BackupObject, getPlainObjectName, type Manifest } from '../../store/manifest.ts'
import { getClusterKindOfBackup } from '../../store/restorable.ts'

interface RestoreCommand {
  readonly kinds: readonly BackupObject['content']['kind'][]
  /** Words in capitals are for the operator to fill in. */
  readonly words: string
  readonly needs?: ClusterFeature
}

const listCommands = (backupName: string): readonly RestoreCommand[] => [
  { kinds: ['zookeeper-files'], words: `restore ${backupName} --only zookeeper` },
  { kinds: ['zookeeper-znodes'], words: `restore ${backupName} --only path:/ZNODE` },
  { kinds: ['replicated-logs'], words: `restore ${backupName} --only replicated-log` },
  { kinds: ['marathon-groups'], words: `restore ${backupName} --only marathon` },
  { kinds: ['metronome-jobs'], words: `restore ${backupName} --only metronome` },
  { kinds: ['etcd'], words: `restore ${backupName} --only etcd` },
  { kinds: ['iam-database'], words: `restore ${backupName} --only iam` },
  { kinds: ['node-files'], words: `recover ${backupName}`, needs: 'dcos' },
  { kinds: ['cluster-file', 'known-hosts'], words: 'init --from STORE' },
  { kinds: ['bootstrap-genconf'], words: `backup extract ${backupName} genconf --to FOLDER` },
]

export function getRestoreCommand(manifest: Manifest, { content }: BackupObject): string {
  const supportedCommands = keepItemsSupportedByCluster(getClusterKindOfBackup(manifest), listCommands(manifest.backup))
  const matchingCommand = supportedCommands.find(({ kinds }) => kinds.includes(content.kind))
  return `dcosctl ${matchingCommand?.words ?? `backup extract ${manifest.backup} --to FOLDER`}`
}

/** Returns each command, and below it the objects that it is for. */
export const formatRestoreCommands = (manifest: Manifest): readonly string[] =>
  [...Map.groupBy(manifest.objects, object => getRestoreCommand(manifest, object))].flatMap(([command, objects]) => [
    `  ${addOperatorFlags(splitCommand(command))}`,
    ...wrapText(objects.map(getPlainObjectName).join(', '), defaultWrapColumns - 6).map(line => `      ${line}`),
  ])
