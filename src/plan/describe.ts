// Describes an action in the text of a plan.

import { formatShortList } from '../base/text/format.ts'
import type { PinnedBackupObject } from './actions/backup.ts'
import type { PinnedArchive } from './actions/member.ts'
import type { ZnodeEdits } from './actions/restore.ts'
import type { Action, ActionOf } from './actions.ts'
import { formatTimeLimit } from './format-time-limit.ts'
import { formatServerList } from './server-lines.ts'

/** A line of a description. Only `--verbose` shows a `detail`. */
type Line = string | { readonly verboseText: string }

const detail = (verboseText: string): Line => ({ verboseText })

export const describeAction = (action: Action, isVerbose: boolean): readonly string[] =>
  listLines(action).flatMap(line => (typeof line === 'string' ? line : isVerbose ? line.verboseText : []))

function listLines(action: Action): readonly Line[] {
  switch (action.do) {
    case 'upgrade-node':
      return [`script ${action.script.url}`, detail(`sha256 ${action.script.sha256}`)]
    case 'rehearse-node':
      return [
        `download ${action.script.url}`,
        detail(`sha256 ${action.script.sha256}`),
        'ask whether its packages are served and fit on the disk; then clean up',
      ]
    case 'stage-archive':
      return [...describeArchive(action.archive), `verify it, and unpack it into ${action.programs.to.folder}`]
    case 'rehearse-member':
      return action.staging ? [...describeArchive(action.staging.archive), 'unpack it; then clean up'] : []
    case 'switch-programs': {
      const { home, isLink, from: oldPrograms, to: target } = action.programs
      return [
        'stop ZooKeeper, switch its programs, and start it',
        isLink ? `the link ${home} gets the target ${target.folder}` : `${home} gets the programs in ${target.folder}`,
        `the programs of ${oldPrograms.version} are kept in ${oldPrograms.folder}`,
      ]
    }
    case 'run-command':
    case 'install-zookeeper':
    case 'run-install-command': {
      const asRootText = `run this as root${action.timeLimit ? ` for up to ${formatTimeLimit(action.timeLimit)}` : ''}`
      return [
        action.do === 'run-install-command' ? `stop ZooKeeper, ${asRootText}, and start it:` : `${asRootText}:`,
        ...action.command
          .trimEnd()
          .split('\n')
          .map(commandLine => `$ ${commandLine}`),
      ]
    }
    case 'configure-member':
      return [
        action.move
          ? 'stop the server, copy its data, edit zoo.cfg, and start it'
          : 'edit zoo.cfg, and restart the server',
        ...action.changes.map(({ key, to }) => detail(to === null ? `remove ${key}` : `set ${key}=${to}`)),
      ]
    case 'copy-installation':
      return [
        ...Map.groupBy([...action.copy.files, ...action.copy.unitFiles], filePath => filePath.replace(/\/[^/]*$/, '')),
      ].map(([folder, filePaths]) => `${folder}: ${filePaths.map(path => path.slice(folder.length + 1)).join(', ')}`)
    case 'set-server-list':
      return formatServerList(action.list).map(detail)
    case 'reconfig':
      return formatServerList(action.to).map(detail)
    case 'add-settings':
      return [
        ...action.lines.map(settingLine => `add ${settingLine}`),
        ...(action.logback ? ['write a logback.xml that prints from INFO on, if there is none'] : []),
      ]
    case 'remove-settings':
      return action.lines.map(settingLine => `remove ${settingLine}`)
    case 'install-node':
      return [`script ${action.url} ${action.role}`, detail(`sha256 ${action.sha256}`)]
    case 'retire-iam-member':
      return [`only if it is dead, a new member has ${action.address}, and no copy is missing`]
    case 'save-master-data':
      return [action.kinds.join(', ')]
    case 'prepare-data-folders':
      return action.startsEmpty.map(service => `move the database of ${service === 'iam' ? 'IAM' : service} aside`)
    case 'lay-survivor-data':
      return [`the newest that is saved on ${action.survivors.join(', ')}`, ...describeEdits(action.edits)]
    case 'restore-master-files':
    case 'restore-exhibitor-tls':
      return describeSource(action.source)
    case 'drain-agent':
      return action.grace === null ? [] : [`tasks get at most ${formatTimeLimit(action.grace)} to end by themselves`]
    case 'restore-subtree': {
      const { source: backupObject, at: zxid, path: znodePath, into, how } = action
      return [
        `${znodePath}${into === znodePath ? '' : ` to ${into}`}, ${how}`,
        `from ${backupObject.object} of ${backupObject.backup} in ${backupObject.store}`,
        detail(`sha256 ${backupObject.sha256}`),
        ...(zxid === null ? [] : [`the state at ${zxid}`]),
        ...describeEdits(action.edits),
      ]
    }
    case 'take-backup':
      return [
        describeEncryption(action),
        ...action.objects.map(({ name: objectName, what: objectKind, from, orElse = [] }) =>
          detail(`${objectName} from ${[from, ...orElse].join(objectKind === 'node-facts' ? ', ' : ', or ')}`),
        ),
        ...action.absent.map(({ what, why }) => `not included: ${what}: ${why}`),
      ]
    case 'take-second-backup':
      return [describeEncryption(action), detail('what `dcosctl backup` takes; its sources are chosen then')]
    case 'protect-served-files':
      return [`chmod go-w in ${action.genconf}/serve, without following links`]
    case 'keep-config':
      return [`as ${action.genconf}/${action.name}`]
    case 'generate-bundle':
      return [`with ${action.installer}, if it is DC/OS ${action.to}`, detail(`sha256 ${action.installerSha256}`)]
    case 'serve-bundle':
      return [`dcos_install.sh and its index files in ${action.genconf}/serve`]
    case 'remove-backup':
      return [action.because]
    case 'discard-uploads':
      return action.keys
    case 'lay-zookeeper-image':
      return [...describeSource(action.source), `the state at ${action.at}`, ...describeEdits(action.edits)]
    case 'lay-kept-zookeeper':
      return [`the state at ${action.at}, from ${action.source.node}`, ...describeEdits(action.edits)]
    case 'lay-log-image':
      return action.source ? describeSource(action.source) : []
    case 'lay-etcd-image':
    case 'restore-iam':
      return describeSource(action.source)
    case 'restart-calico':
    case 'reload-iam':
      return ['only those that are running']
    case 'stop-for-swap':
      return [
        `${onlyOne(action.masters) ?? 'each node'} starts it again after ${formatTimeLimit(action.backAfter)}, even if dcosctl can't`,
      ]
    case 'swap-data':
      return [`${onlyOne(action.masters) ? '' : 'on all nodes or on none; '}the old data is kept next to it`]
    case 'mark-agent-gone':
      return action.mayReturn ? [] : ['only if its host still has another id']
    case 'destroy-volumes':
      return action.volumes.map(({ id, mib }) => `${id} (${mib} MiB)`)
    case 'unreserve':
      return [`${action.only ? 'only its own, in the ' : ''}role ${action.roles.join(', ')}`]
    case 'free-disk':
      return action.nodes.map(describeItems)
    // Their titles say it all.
    case 'retire-server':
    case 'edit-cluster-file':
    case 'restart-member':
    case 'stop-empty-server':
    case 'write-snapshot':
    case 'put-app':
    case 'put-job':
    case 'remove-app':
    case 'put-group':
    case 'remove-group':
    case 'start-beside':
    case 'scale-app':
    case 'return-to-version':
    case 'remove-job':
    case 'copy-backup':
    case 'copy-stopped':
    case 'start-again':
    case 'cancel-deployment':
    case 'restart-node':
    case 'reboot-node':
    case 'run-hook':
    case 'deactivate-agent':
    case 'activate-agent':
    case 'hold-master':
    case 'release-services':
    case 'reset-cluster-id':
    case 'write-master-list':
    case 'put-data-in-place':
    case 'sign-backup':
    case 'remove-named-backup':
    case 'remove-leftover':
    case 'restore-etcd-v2-keys':
    case 'save-iam':
    case 'lay-empty-zookeeper':
    case 'give-zookeeper-unit':
    case 'start-after-swap':
    case 'delete-service-znodes':
      return []
  }
}

/** Lists the items, biggest first: `a1: 12, 2100 MiB: redis:5, nginx:1.19, mysql:8 and 9 more`. */
function describeItems({ node, items }: ActionOf<'free-disk'>['nodes'][number]): string {
  const labelsBiggestFirst = items.toSorted((a, b) => b.bytes - a.bytes).map(({ name, says = name }) => says)
  const totalMib = Math.ceil(items.reduce((totalBytes, { bytes }) => totalBytes + bytes, 0) / 2 ** 20)
  return `${node}: ${items.length}, ${totalMib} MiB: ${formatShortList(labelsBiggestFirst, ', ', 3)}`
}

const describeArchive = ({ source, sha512 }: PinnedArchive): readonly Line[] => [
  source,
  detail(`sha512 ${sha512.slice(0, 32)}…`),
]

const onlyOne = ([first, ...others]: readonly string[]): string | undefined => (others.length === 0 ? first : undefined)

const describeSource = ({ store: storeLocation, backup, object, sha256 }: PinnedBackupObject): readonly Line[] => [
  `${object} of ${backup} in ${storeLocation}`,
  detail(`sha256 ${sha256}`),
]

function describeEdits(edits: ZnodeEdits | undefined): readonly string[] {
  if (!edits) return []
  const editedPaths = [...edits.set.map(({ path }) => path), ...edits.leaveOut, ...edits.keep]
  return [`with changes that applications need, in ${formatShortList(editedPaths)}`]
}

const describeEncryption = ({ encryption }: ActionOf<'take-backup' | 'take-second-backup'>): string =>
  encryption === 'none'
    ? 'not encrypted'
    : `encrypted for ${encryption.length} age ${encryption.length === 1 ? 'recipient' : 'recipients'}`
