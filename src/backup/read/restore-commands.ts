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

const listCommands = (backup: string): readonly RestoreCommand[] => [
  { kinds: ['zookeeper-files'], words: `restore ${backup} --only zookeeper` },
  { kinds: ['zookeeper-znodes'], words: `restore ${backup} --only path:/ZNODE` },
  { kinds: ['replicated-logs'], words: `restore ${backup} --only replicated-log` },
  { kinds: ['marathon-groups'], words: `restore ${backup} --only marathon` },
  { kinds: ['metronome-jobs'], words: `restore ${backup} --only metronome` },
  { kinds: ['etcd'], words: `restore ${backup} --only etcd` },
  { kinds: ['iam-database'], words: `restore ${backup} --only iam` },
  { kinds: ['node-files'], words: `recover ${backup}`, needs: 'dcos' },
  { kinds: ['cluster-file', 'known-hosts'], words: 'init --from STORE' },
  { kinds: ['bootstrap-genconf'], words: `backup extract ${backup} genconf --to FOLDER` },
]

export function getRestoreCommand(manifest: Manifest, { content }: BackupObject): string {
  const commands = keepItemsSupportedByCluster(getClusterKindOfBackup(manifest), listCommands(manifest.backup))
  const command = commands.find(({ kinds }) => kinds.includes(content.kind))
  return `dcosctl ${command?.words ?? `backup extract ${manifest.backup} --to FOLDER`}`
}

/** Returns each command, and below it the objects that it is for. */
export const formatRestoreCommands = (manifest: Manifest): readonly string[] =>
  [...Map.groupBy(manifest.objects, object => getRestoreCommand(manifest, object))].flatMap(([command, objects]) => [
    `  ${addOperatorFlags(splitCommand(command))}`,
    ...wrapText(objects.map(getPlainObjectName).join(', '), defaultWrapColumns - 6).map(line => `      ${line}`),
  ])
